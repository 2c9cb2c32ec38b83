using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Keeps a slot move from killing a server twice (law 26). After a kill, the shard takes part in no move until its
/// replicas are in sync. Then only small keys move, key by key, which takes no fork and no large buffer. So a scale-out
/// still relieves a cluster that ran out of memory for another reason. After a second kill, nothing moves. A higher
/// memory limit or another image lifts these restrictions.
/// </summary>
public static class MoveKills
{
    /// <summary>Stores each kill until the moves are over, as a pod's status is lost with the pod.</summary>
    public static RuleResult Record(ClusterView view)
    {
        var isOver = SlotOperation.Annotation.Read(view.StatefulSet(0)) is null
            && !SavedStatefulSet.AwaitsAnnotations(view, 0)
            && view.IsFormed
            && !view.Masters.Any(master => master.Server.IsMovingSlots);
        return RuleResult.Of(
        [
            .. from shard in Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
               let set = view.StatefulSet(shard)
               where set is not null
               let kill = isOver ? null : Of(view, shard)
               let change = MoveKill.Annotation.To(kill)
               where change.Changes(set)
               select new ChangeStatefulSet(ObjectReference.Of(set), [change], $"record the kills of shard {shard}")
               {
                   Outcome = kill is { HasRecovered: false } ? Announce(shard, kill) : null,
               },
        ]);
    }

    /// <summary>Returns the wait or refusal that a kill puts on a move between two masters; null for none.</summary>
    /// <param name="isResumed">Whether the slots are open already.</param>
    public static RuleResult? FindHold(ClusterView view, Member source, Member target, bool isResumed)
    {
        foreach (var shard in (int[])[source.Shard, target.Shard])
        {
            if (Of(view, shard) is not { } kill)
            {
                continue;
            }

            // An update, such as the remedy below, replaces no pod while slots are open. So they get one more attempt.
            var limit = RedisConfig.MemoryLimit(view.Spec.Resources) ?? decimal.MaxValue;
            var holdsUpdate = isResumed && (kill.Image != view.Spec.Image || (kill.Limit > 0 && kill.Limit < limit));
            if (kill.CountFor(view) > (holdsUpdate ? 2 : 1) && kill.MayRecur(view, shard))
            {
                return RuleResult.Refuse(
                    "MoveKilledServer",
                    $"no slot moves from or to shard {shard}: its servers ran out of memory or crashed in "
                    + $"{kill.Count} attempts, last {kill.Pod}. Raise spec.resources.limits.memory, change spec.image "
                    + "if the pod's log shows a crash, or set spec.shards back to its previous value");
            }

            // The recovery must be stored first, or a second kill would count as the same incident.
            if (MoveKill.Annotation.Read(view.StatefulSet(shard)) is not { HasRecovered: true } || !kill.HasRecovered)
            {
                var message = $"no slot moves from or to shard {shard} until its replicas are in sync again, as "
                    + $"{kill.Pod} ran out of memory or crashed during the move";
                return RuleResult.Of(new Wait("Moving", message, view.GossipInterval) { IsLocal = true });
            }
        }

        return null;
    }

    /// <summary>Returns the limit on keys after a kill whose cause may remain; null if there was none.</summary>
    public static KeyLimit? FindKeyLimit(ClusterView view, Member source, Member target) => (
        from master in (Member[])[source, target]
        let kill = Of(view, master.Shard)
        where kill is not null && kill.MayRecur(view, master.Shard)
        select new KeyLimit(
            LargeKeyTracker.ThresholdOf(master) ?? SlotMove.BytesPerStallSecond,
            $"no large key moves since {kill.Pod} ran out of memory or crashed during the move: "
            + "raise spec.resources.limits.memory, or split or delete the key")).FirstOrDefault();

    static MoveKill? Of(ClusterView view, int shard) => view.GetOrCompute($"move kill {shard}", view =>
        MoveKill.Of(view, shard) is var kill && kill is { HasRecovered: false } && IsWhole(view, shard)
            ? kill with { HasRecovered = true }
            : kill);

    /// <summary>Whether the shard has a master, and all of its replicas are in sync.</summary>
    static bool IsWhole(ClusterView view, int shard) =>
        view.StatefulSet(shard)?.Spec?.Replicas is { } pods
        && view.MembersOf(shard).Count(member => ServerHealth.IsServing(view, member))
            >= Math.Min(pods, view.Spec.ServersPerShard);

    static StepOutcome Announce(int shard, MoveKill kill)
    {
        var message = $"{kill.Pod} ran out of memory or crashed while slots moved. Shard {shard} moves no slot until "
            + "its replicas are in sync, and no large key until it has more memory";
        return StepOutcome.Done("MoveInterrupted", message) with { IsWarning = true };
    }
}
