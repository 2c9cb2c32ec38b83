using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Sends CLUSTER BUMPEPOCH, so that all servers accept a server's slot claims. The command is not idempotent, so it is
/// sent only while the server still has the epoch that it had at planning time.
/// </summary>
/// <param name="Master">A master, or a replica that must exceed the highest epoch first.</param>
/// <param name="Slots">The server's slots at planning time. Any other claimant of them would delete its keys.</param>
public sealed record RaiseEpoch(ServerReference Master, NodeId Id, long Epoch, SlotSet Slots) : IRepair
{
    /// <summary>
    /// How long after checking that no other server has taken the slots the epoch may still be raised. On Redis, a
    /// replica waits at least this long between its master's failure and its election.
    /// </summary>
    static readonly TimeSpan MaxReplyAge = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The servers that may have taken over slots of the master whose epoch is to be raised. Each is rechecked first,
    /// as it would delete its keys in those slots.
    /// </summary>
    public IReadOnlyList<ServerReference> Rivals { get; init; } = [];

    public IReadOnlyList<ServerReference> Servers => [Master];

    public StepLabel Label => new("raise-epoch", Master.Pod);

    public string Description => $"raise the epoch of {Master}";

    /// <summary>
    /// Whether this CLUSTER NODES reply is from a replica that considers the master failed, and may be elected soon.
    /// </summary>
    public static bool SeeksElection(ClusterNodesTable nodes, NodeId master) =>
        nodes.Myself?.MasterId == master && nodes.Find(master) is { HasFailed: true };

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var began = context.Time.GetTimestamp();
        var objections = await Task.WhenAll(Rivals.Select(
            rival => context.CheckAsync(rival, [], (nodes, _) => FindObjection(rival, nodes), cancellationToken)));
        if (objections.FirstOrDefault(objection => objection is not null) is { } first)
        {
            return StepOutcome.Skipped(first);
        }

        RedisCommand[] commands = [ClusterCommands.BumpEpoch];
        var answer = await context.ExecuteAsync(
            Master, nodes => FindObstacle(nodes, context.Time.GetElapsedTime(began)), commands, cancellationToken);
        if (answer.Replies is not { } replies)
        {
            return StepOutcome.Skipped(answer.Reason);
        }

        return replies[0] switch
        {
            { IsError: true } error => StepOutcome.Failed($"could not {Description}: {error.ErrorText}"),
            var reply when reply.AsText()?.StartsWith("STILL", StringComparison.Ordinal) == true =>
                StepOutcome.Skipped($"{Master} has the highest epoch already, {Epoch}"),
            _ => StepOutcome.Done(
                "EpochRaised",
                $"raised the epoch of {Master}, which was {Epoch}, so that all servers agree who owns its slots"),
        };
    }

    /// <summary>Returns why raising the master's epoch could make this other server lose keys; else null.</summary>
    string? FindObjection(ServerReference rival, ClusterNodesTable nodes) =>
        nodes.Myself?.Slots.Overlaps(Slots) != false ? $"{rival} claims slots of {Master} by now"
        : SeeksElection(nodes, Id) ? $"{rival} considers {Master} failed, and may be elected"
        : null;

    string? FindObstacle(ClusterNodesTable nodes, TimeSpan sinceRivalsWereAsked) =>
        nodes.Myself is not { } myself || myself.ConfigEpoch != Epoch || myself.Slots != Slots
            ? $"{Master} has another epoch, other slots or another role by now"
        : Rivals.Count > 0 && sinceRivalsWereAsked > MaxReplyAge
            ? $"the servers answered so slowly that a replica of {Master} may have been elected meanwhile"
        : null;
}
