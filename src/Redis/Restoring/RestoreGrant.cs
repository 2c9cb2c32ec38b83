using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>
/// The stage that the operator allows a RedisRestore's Job to run. It is stored as a selector of the Job's ACL user, so
/// each server receives it together with that stage's permissions.
/// </summary>
/// <param name="Source">The ID of the backup or second that the Job chose at its first check; empty until then.</param>
public sealed record RestoreGrant(string Run, RestoreStage Stage, string Source)
{
    public const string User = "slotwise-inplace";

    const string Start = "(~slotwise-stage";
    const string KeptStart = "(~slotwise-kept";

    public static RedisCommand<RestoreGrant?> Read { get; } =
        new(reply => Find(Replies.Texts(reply)), "ACL", "LIST");

    /// <summary>
    /// While a restore in the mode Missing writes: how many of the source's keys its check found in the cluster. A Job
    /// that resumes cannot count those again, as it also finds the keys that it has added.
    /// </summary>
    public long? Kept { get; init; }

    public string Selector => $"{Start}:{Run}:{Stage}:{Source}){(Kept is null ? "" : $" {KeptStart}:{Kept})")}";

    /// <summary>
    /// Reads the stage that the restore Job may run from its ACL user's selector; null if there is none.
    /// </summary>
    /// <param name="users">The lines of ACL LIST.</param>
    public static RestoreGrant? Find(IEnumerable<string> users)
    {
        var words = users.Where(line => line.StartsWith($"user {User} ", StringComparison.Ordinal))
            .SelectMany(line => line.Split(' '))
            .ToList();
        return words.Select(Parse).FirstOrDefault(one => one is not null) is { } grant
            ? grant with { Kept = words.Max(ParseKept) }
            : null;
    }

    static long? ParseKept(string word) =>
        word.TrimEnd(')').Split(':') is [KeptStart, var text] && long.TryParse(text, out var kept) ? kept : null;

    static RestoreGrant? Parse(string word) =>
        word.TrimEnd(')').Split(':', 4) is [Start, var run, var name, var source]
        && Enum.TryParse<RestoreStage>(name, out var stage)
            ? new(run, stage, source)
            : null;
}

/// <summary>
/// The stages of a RedisRestore. Those from Preparing to ClosingReads, which block clients and back up the present
/// keys, occur only in mode Exact.
/// </summary>
[JsonConverter(typeof(JsonStringEnumConverter<RestoreStage>))]
public enum RestoreStage
{
    Checking,
    AwaitingApproval,

    /// <summary>Clients still work, while pods get the ACL file that will block them. That can take a minute.</summary>
    Preparing,
    ClosingWrites,
    BackingUp,
    ClosingReads,
    Writing,

    /// <summary>The restore Job's ACL user is deleted first. Then clients get their permissions back.</summary>
    Ending,
    Ended,
}
