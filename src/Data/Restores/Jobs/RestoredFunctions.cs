using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>The function libraries of a source. One that a server refuses must not keep a cluster closed.</summary>
/// <param name="codes">Each byte as one character.</param>
/// <param name="areAll">Whether the cluster keeps no other library.</param>
sealed class RestoredFunctions(IReadOnlyList<string> codes, bool areAll)
{
    /// <summary>Takes them out of the files, so that the import loads none. Patterns choose no library.</summary>
    public static RestoredFunctions TakeFrom(CheckedFiles files, bool areAll)
    {
        var found = files.Surveys.SelectMany(survey => survey.Functions)
            .Where(code => !FollowKeys.IsOwnLibrary(code))
            .Select(Encoding.Latin1.GetString)
            .Distinct()
            .ToList();
        Array.ForEach(files.Surveys, survey => survey.Functions.Clear());
        return new(files.Target.Choice.Patterns.Count > 0 ? [] : found, areAll);
    }

    /// <summary>Adds those whose names the master lacks.</summary>
    /// <returns>A warning for each that stays out.</returns>
    public List<string> AddTo(Server master, CancellationToken token) =>
    [
        .. from code in codes.Except(Libraries.Read(master, token).Codes.Values)
           let reply = master.Send([new("FUNCTION", "LOAD", Encoding.Latin1.GetBytes(code))], token)[0]
           where reply.IsError
           select Warn(master, reply.ErrorText),
    ];

    /// <summary>The names of the master's libraries that have to go.</summary>
    public IEnumerable<string> FindSurplus(Server master, CancellationToken token) =>
        from library in areAll ? Libraries.Read(master, token).OfUsers : []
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
