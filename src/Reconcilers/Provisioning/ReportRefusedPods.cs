using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>Finds out by a dry run why a StatefulSet does not create a missing pod.</summary>
public static class ReportRefusedPods
{
    public static RuleResult Plan(ClusterView view) =>
        RuleResult.Of([.. RolloutState.Of(view).Shards.Select(shard => PlanShard(view, shard)).OfType<IStep>()]);

    static IStep? PlanShard(ClusterView view, ShardRollout shard)
    {
        var set = ObjectReference.Of(shard.Set);
        if (!shard.LacksPods)
        {
            return ShardAnnotations.PodRefusedSince.IsOn(shard.Set)
                ? DryRunMissingPod.RecordRefusal(set, since: null)
                : null;
        }

        var ordinal = Enumerable.Range(0, view.Spec.ServersPerShard)
            .First(ordinal => view.Observation.Pod(shard.Shard, ordinal) is null);
        var pod = ClusterNames.Pod(view.Observation.Key.Name, shard.Shard, ordinal);
        var hasClaim = view.Observation.ClaimOf(pod) is not null;
        return shard.IsTemplateObserved
            ? new DryRunMissingPod(
                new PodAdmissionCheck(set, pod), hasClaim, ShardAnnotations.PodRefusedSince.Read(shard.Set))
            : null;
    }
}

/// <summary>Dry-runs the creation of a missing pod, and reports the API server's rejection verbatim.</summary>
/// <param name="RefusedSince">When the API server first rejected the pod; null if it has not.</param>
public sealed record DryRunMissingPod(PodAdmissionCheck Pod, bool HasClaim, DateTimeOffset? RefusedSince) : IQuietRepair
{
    /// <summary>How long a rejection goes unreported, as a quota still counts a deleted pod for a moment.</summary>
    static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(5);

    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Last;

    public StepLabel Label => new("check-pod-admission", Pod.Name);

    public string Description => $"ask the API server whether it admits {Pod.Name}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var since = RefusedSince ?? context.Time.GetUtcNow();
        var set = await context.Kubernetes.GetAsync<V1StatefulSet>(Pod.Set.Namespace, Pod.Set.Name, cancellationToken);
        if (await Pod.ExplainMissingAsync(set, HasClaim, context, cancellationToken) is not { } refusal)
        {
            // The pod would be admitted now, but after rejected pod creations the StatefulSet controller backs off for
            // up to 17 minutes. Any write to the StatefulSet ends that.
            return RefusedSince is null
                ? StepOutcome.Skipped($"the API server would admit {Pod.Name}")
                : await RecordRefusal(Pod.Set, since: null).ExecuteAsync(context.Kubernetes, cancellationToken);
        }

        if (RefusedSince is null
            && await RecordRefusal(Pod.Set, since).ExecuteAsync(context.Kubernetes, cancellationToken)
                is { Result: StepResult.Refused })
        {
            return refusal;
        }

        var isNew = (context.Time.GetUtcNow() - since).Duration() < GracePeriod;
        return isNew ? StepOutcome.Skipped(refusal.Message) : refusal;
    }

    internal static ChangeStatefulSet RecordRefusal(ObjectReference set, DateTimeOffset? since) => new(
        set,
        [ShardAnnotations.PodRefusedSince.To(since)],
        $"record on StatefulSet {set} that its pods are {(since is null ? "admitted" : "refused")}")
    {
        Stage = Stages.Last,
    };
}
