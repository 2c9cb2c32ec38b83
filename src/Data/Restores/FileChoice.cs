using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores;

/// <summary>Chooses among the files that a user has named, by what their first bytes say of their origin.</summary>
/// <param name="Warnings">Name the files that were left out.</param>
sealed record FileChoice(IReadOnlyList<RdbFile> Files, IReadOnlyList<string> Warnings)
{
    /// <summary>Of a master and its replicas only the newest dump counts: others bring deleted keys back.</summary>
    public static FileChoice Among(IReadOnlyList<RdbFile> files, CancellationToken token)
    {
        var all = files.Select(file => (File: file, Origin: ReadOrigin(file, token))).ToList();
        var chosen = new List<RdbFile>();
        var warnings = new List<string>();
        foreach (var (file, origin) in all)
        {
            var newest = origin.History is null
                ? file
                : all.Where(one => one.Origin.History == origin.History).MaxBy(one => one.Origin.Offset).File;
            if (ReferenceEquals(newest, file))
            {
                chosen.Add(file);
            }
            else
            {
                warnings.Add(
                    $"{file.Stored.Name} was left out, as {newest.Stored.Name} is of the same master and no older");
            }
        }

        return new FileChoice(chosen, warnings);
    }

    static RdbOrigin ReadOrigin(RdbFile file, CancellationToken token)
    {
        var origin = file.IsOfBackup ? default : file.ReadKeys(reader => reader.ReadOrigin(), progress: null, token);
        AppendOnlyFiles.AssertIsWhole(file, origin.IsAofBase, token);
        return origin;
    }
}
