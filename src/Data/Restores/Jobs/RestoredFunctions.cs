using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Restores a source's function libraries. A rejected one must not keep the cluster blocked.</summary>
/// <param name="codes">The libraries' source code, decoded as Latin-1.</param>
/// <param name="deletesOthers">Whether all other libraries are deleted from the cluster.</param>
sealed class RestoredFunctions(IReadOnlyList<string> codes, bool deletesOthers)
{
    /// <summary>
    /// Moves the function libraries out of the files to restore, so that the key import does not load them. A restore
    /// that is limited to key patterns restores no libraries.
    /// </summary>
    public static RestoredFunctions TakeFrom(CheckedFiles files, bool deletesOthers)
    {
        var found = files.Surveys.SelectMany(survey => survey.Functions)
            .Where(code => !FollowKeys.IsOwnLibrary(code))
            .Select(Encoding.Latin1.GetString)
            .Distinct()
            .ToList();
        Array.ForEach(files.Surveys, survey => survey.Functions.Clear());
        return new(files.Target.Choice.Patterns.Count > 0 ? [] : found, deletesOthers);
    }

    /// <summary>Loads the backup's function libraries on a master, except those whose names exist there.</summary>
    /// <returns>A warning for each library that was not loaded.</returns>
    public List<string> AddTo(Server master, CancellationToken token) =>
    [
        .. from code in codes.Except(Libraries.Read(master, token).Codes.Values)
           let reply = master.Send([new("FUNCTION", "LOAD", Encoding.Latin1.GetBytes(code))], token)[0]
           where reply.IsError
           select Warn(master, reply.ErrorText),
    ];

    /// <summary>Names the master's libraries whose code the backup lacks, if the restore deletes those.</summary>
    public IEnumerable<string> FindSurplus(Server master, CancellationToken token) =>
        from library in deletesOthers ? Libraries.Read(master, token).UserLibraries : []
        where !codes.Contains(library.Value)
        select library.Key;

    public void DeleteSurplus(Server master, CancellationToken token)
    {
        foreach (var name in FindSurplus(master, token))
        {
            master.Run(new("FUNCTION", "DELETE", name), token);
        }
    }

    static string Warn(Server master, string error) => error.Split(' ') switch
    {
        ["ERR", "Library", var name, "already", "exists"] =>
            $"the function library {name.Trim('\'')} has other code than in the source, and was kept",
        ["ERR" or "OOM", ..] => $"{master} did not load a function library ({error})",
        _ => throw master.Refusal("a function library", error),
    };
}
