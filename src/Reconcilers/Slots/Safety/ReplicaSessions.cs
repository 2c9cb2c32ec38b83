using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>The connections to the replicas of a move's target, for one round of the move.</summary>
sealed class ReplicaSessions : IAsyncDisposable
{
    readonly List<SlotMoveSide> _sides = [];

    public IReadOnlyList<SlotMoveSide> Sides => _sides;

    /// <returns>Null on success, or why a replica's address does not reach it.</returns>
    public async Task<string?> OpenAsync(MoveSafety safety, StepContext context, CancellationToken cancellationToken)
    {
        foreach (var (replica, limit) in safety.TargetReplicas)
        {
            var opened = await context.OpenAsync(replica.Server, cancellationToken);
            if (opened.Session is not { } session)
            {
                return opened.Reason;
            }

            _sides.Add(new SlotMoveSide(session, replica.Id) { Name = $"{replica}", MemoryLimit = limit });
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var side in _sides)
        {
            await side.Session.DisposeAsync();
        }
    }
}
