using Slotwise.Data.Restores;
using Slotwise.Data.Servers;

namespace Slotwise.Data.InPlace;

/// <summary>The function libraries of a source. One that a server refuses must not keep a cluster closed.</summary>
sealed class RestoredFunctions(IReadOnlyList<byte[]> codes)
{
    /// <summary>Takes them out of the files, so that the import loads none. Patterns choose no library.</summary>
    public static RestoredFunctions TakeFrom(CheckedFiles files)
    {
        var found = files.Surveys.SelectMany(survey => survey.Functions)
            .Where(code => !FollowKeys.IsOwnLibrary(code))
            .DistinctBy(Convert.ToBase64String)
            .ToList();
        Array.ForEach(files.Surveys, survey => survey.Functions.Clear());
        return new(files.Target.Choice.HasPatterns ? [] : found);
    }

    /// <summary>Adds those whose names the master lacks.</summary>
    /// <returns>Warnings.</returns>
    public List<string> AddTo(Server master, CancellationToken token) =>
    [
        .. from code in codes
           let reply = master.Send([new("FUNCTION", "LOAD", code)], token)[0]
           where reply.IsError && reply.ErrorText.Split(' ') is not ["ERR", "Library", .., "already", "exists"]
           select reply.ErrorCode is "ERR" or "OOM"
               ? $"{master} did not load a function library ({reply.ErrorText})"
               : throw master.Refusal("a function library", reply.ErrorText),
    ];

    public void DeleteOthers(Server master, CancellationToken token)
    {
        var present = Libraries.Read(master, token).OfUsers;
        foreach (var other in present.ExceptBy(codes.Select(Encoding.Latin1.GetString), library => library.Value))
        {
            master.Run(new("FUNCTION", "DELETE", other.Key), token);
        }
    }
}
