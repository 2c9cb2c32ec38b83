using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>
/// How far the Job of a RedisRestore may go. It is a selector of the Job's own ACL user, so it reaches each server
/// together with the rights of that stage.
/// </summary>
/// <param name="Source">What the first check has read; empty until then.</param>
public sealed record RestoreGrant(string Run, RestoreStage Stage, string Source)
{
    public const string User = "slotwise-inplace";

    const string Start = "(~slotwise-stage";

    public static RedisCommand<RestoreGrant?> Read { get; } =
        new(reply => Find(Replies.Texts(reply)), "ACL", "LIST");

    public string Selector => $"{Start}:{Run}:{Stage}:{Source})";

    /// <param name="users">The lines of ACL LIST.</param>
    public static RestoreGrant? Find(IEnumerable<string> users) => users
        .Where(line => line.StartsWith($"user {User} ", StringComparison.Ordinal))
        .SelectMany(line => line.Split(' '))
        .Select(Parse)
        .FirstOrDefault(grant => grant is not null);

    static RestoreGrant? Parse(string word) =>
        word.TrimEnd(')').Split(':', 4) is [Start, var run, var name, var source]
        && Enum.TryParse<RestoreStage>(name, out var stage)
            ? new(run, stage, source)
            : null;
}

/// <summary>The stages of a RedisRestore. Only the mode Exact has the four before the writing.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RestoreStage>))]
public enum RestoreStage
{
    Checking,
    AwaitingApproval,

    /// <summary>Pods get a closed ACL file while clients go on, as its arrival can take a minute.</summary>
    Preparing,
    ClosingWrites,
    BackingUp,
    ClosingReads,
    Writing,

    /// <summary>The Job loses its user first. Then clients get their rights back.</summary>
    Ending,
    Ended,
}
