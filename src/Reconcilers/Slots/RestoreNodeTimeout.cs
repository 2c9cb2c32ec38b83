using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>Restores cluster-node-timeout on all servers after the move of a large key was interrupted.</summary>
/// <param name="Set">The StatefulSet whose annotation has the original value.</param>
/// <param name="Responsive">The responsive servers.</param>
/// <param name="AreAllResponsive">
/// Whether all servers are responsive. Until then the annotation stays, as the others still have the raised value.
/// </param>
public sealed record RestoreNodeTimeout(
    ObjectReference Set,
    IReadOnlyList<ServerReference> Responsive,
    bool AreAllResponsive) : IRepair
{
    /// <summary>The time allowed for moving a large key: four times the longest stall that a key may cause.</summary>
    static readonly TimeSpan MoveTimeout = SlotMove.StallLimit * 4;

    /// <summary>Empty: restoring cluster-node-timeout reserves no server, so no other step can block it.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    /// <summary>Restores cluster-node-timeout before the steps on Redis servers, which may raise it again.</summary>
    public int Stage => Stages.Objects;

    public StepLabel Label => new("restore-node-timeout", Set.Name);

    public string Description => "restore cluster-node-timeout, which was raised for the move of a large key";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Reread the StatefulSet: it, or its annotation with the original timeout, may be gone despite the cache.
        var metadata = new V1ObjectMeta { Name = Set.Name, NamespaceProperty = Set.Namespace };
        var live = await LiveObjects.FindAsync<V1StatefulSet>(context.Kubernetes, metadata, cancellationToken);
        return live?.Metadata.Uid == Set.Uid && RaisedTimeout.Annotation.Read(live) is var (value, raisedAt)
            ? await RestoreAsync(context, value, raisedAt, cancellationToken)
            : StepOutcome.Skipped($"StatefulSet {Set} has no annotation of a raised cluster-node-timeout any more");
    }

    async Task<StepOutcome> RestoreAsync(
        StepContext context,
        TimeSpan value,
        DateTimeOffset raisedAt,
        CancellationToken cancellationToken)
    {
        var timeouts = new NodeTimeouts(context, Set);
        if (AreAllResponsive)
        {
            var refusal = await timeouts.RestoreAsync(Responsive, value, cancellationToken);
            var done = $"cluster-node-timeout is {value.TotalMilliseconds} again on all servers";
            return refusal is null
                ? StepOutcome.Done("TimeoutRestored", done)
                : StepOutcome.Failed($"could not {Description}: {refusal}");
        }

        // Unresponsive servers may still be moving the large key, even if the operator that started the move is gone.
        // With the original, lower cluster-node-timeout, the others would mark them as failed.
        if (context.Time.GetUtcNow() - raisedAt < MoveTimeout)
        {
            return StepOutcome.Skipped("the large key may still be moving");
        }

        var error = await timeouts.SetAsync(Responsive, value, cancellationToken);
        return StepOutcome.Skipped(
            error ?? "cluster-node-timeout is restored on the servers that answer, and on the others when they do");
    }
}
