using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Deletes the copies of <see cref="UnacknowledgedKeys"/> from the replica that has replaced their target. That is safe
/// only while the source still redirects clients to the former target, as no client can have used the copies then.
/// </summary>
static class UnacknowledgedCopies
{
    static readonly RedisCommand Asking = new("ASKING");

    /// <summary>Forgets the keys whose target answers again, because clients may now write them there.</summary>
    public static void Observe(ClusterView view)
    {
        foreach (var source in view.Masters.Where(master => master.Server.IsMovingSlots))
        {
            OpenSlots.OpenedBy(view, source).Unacknowledged
                .Forget(key => view.Find(key.Target) is { Server.IsMaster: true });
        }
    }

    /// <summary>Returns the number of deleted copies. It tries only once, as clients wait meanwhile.</summary>
    public static async Task<int> DeleteAsync(RedirectMove move, StepContext context, CancellationToken token)
    {
        var keys = move.Opened.Unacknowledged.Keys.Where(key => move.Slots.Contains(key.Slot)).ToList();
        if (keys is [])
        {
            return 0;
        }

        move.Opened.Unacknowledged.Forget(key => move.Slots.Contains(key.Slot));
        var marks = (await context.ReadNodesAsync(move.Server, token)).Myself?.Migrating ?? [];
        keys.RemoveAll(key => key.Target == move.Peer.Id
            || !marks.Any(mark => mark.Slot == key.Slot && mark.Peer == key.Target));
        if (keys is [])
        {
            return 0;
        }

        RedisCommand[] deletions = [.. keys.SelectMany(key => new[] { Asking, new("UNLINK", key.Name) })];
        var answer = await context.ExecuteAsync(move.Peer.Server, Check, deletions, token);
        return answer.Replies?.Count(reply => reply == RespValue.Integer(1)) ?? 0;

        string? Check(ClusterNodesTable nodes) =>
            nodes.Myself is { IsMaster: true } myself && !myself.Slots.Overlaps(move.Slots)
                ? null
                : $"{move.Peer} no longer imports slots {move.Slots}";
    }
}
