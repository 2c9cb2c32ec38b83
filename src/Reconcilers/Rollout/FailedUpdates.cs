using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Finds the recorded failures that concern the spec's pod template.</summary>
public static class FailedUpdates
{
    extension(FailedUpdate)
    {
        /// <summary>Returns the failures of the desired template that are recorded on any shard.</summary>
        public static IEnumerable<FailedUpdate> AllOf(ClusterView view) =>
            from shard in RolloutState.Of(view).Shards
            let failure = FailedUpdate.Annotation.Read(shard.Set)
            where failure is not null && failure.Stamp == shard.Stamp
            select failure;

        /// <summary>Returns the failed rolling update that blocks the spec's pod template for now, or null.</summary>
        public static FailedUpdate? Of(ClusterView view) => view.GetOrCompute(nameof(FailedUpdate), view =>
            InvalidSpec.Of(view).Count > 0
                ? null
                : FailedUpdate.AllOf(view).FirstOrDefault(one => one.IsInEffect(view)));
    }
}
