using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores;

/// <summary>Chooses among the files that a user has named, by their origins and their keys.</summary>
sealed class FileChoice
{
    readonly List<RdbOrigin> _origins = [];

    /// <summary>Reads only the first bytes, so that a part of an append-only file is refused at once.</summary>
    public FileChoice(IEnumerable<RdbFile> files, CancellationToken token)
    {
        foreach (var file in files)
        {
            _origins.Add(file.IsOfBackup ? default : file.ReadKeys(reader => reader.ReadOrigin(), null, token));
            AppendOnlyFiles.AssertIsWhole(file, _origins[^1].IsAofBase, token);
            if (AppendOnlyFiles.LieBeside(file, token))
            {
                Warnings.Add($"{file.Stored.Name} lies beside an append-only file, which may have later writes");
            }
        }
    }

    public List<string> Warnings { get; } = [];

    /// <summary>
    /// Of a master and its replicas only the newest dump counts, as the others would bring deleted keys back. Files
    /// without common keys all count: they may be parts of one dump, or have only its functions.
    /// </summary>
    public Survey[] Choose(Survey[] surveys)
    {
        var chosen = new List<(Survey Survey, string? History)>();
        foreach (var (survey, origin) in surveys.Zip(_origins).OrderByDescending(one => one.Second.Offset))
        {
            var newer = chosen.Where(one => one.History is not null && one.History == origin.History)
                .Select(one => one.Survey)
                .ToList();
            var name = survey.File.Stored.Name;
            if (newer.Find(one => one.Sketch.Overlaps(survey.Sketch)) is { } better)
            {
                Warnings.Add($"{name} was left out, as {better.File.Stored.Name} is of the same master and no older");
                continue;
            }

            if (survey.Keys > 0 && newer is [var other, ..])
            {
                Warnings.Add($"{name} has keys that {other.File.Stored.Name} of the same master lacks: both were used");
            }

            chosen.Add((survey, origin.History));
        }

        return [.. surveys.Intersect(chosen.Select(one => one.Survey))];
    }
}
