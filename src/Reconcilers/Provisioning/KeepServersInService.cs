using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Keeps healthy servers in the Service of clients while their pods are unready for another reason, such as a sidecar.
/// For that time the operator labels the pods whose servers serve, and the Service goes by the label. At all other
/// times it goes by readiness, which needs no operator.
/// </summary>
public static class KeepServersInService
{
    /// <summary>A pod that starts is unready for a moment after its server serves.</summary>
    static readonly TimeSpan Starting = TimeSpan.FromSeconds(30);

    /// <summary>A sidecar that has crashed is ready again until its next crash.</summary>
    static readonly TimeSpan Calm = TimeSpan.FromMinutes(2);

    /// <summary>A thousand pods are labelled over several passes, so that none of them takes long.</summary>
    const int MaxSteps = 50;

    /// <summary>Labels come before the Service goes by them, and stay for as long as it does.</summary>
    public static RuleResult Plan(ClusterView view)
    {
        var isLabelling = GoesByLabel(view) || IsNeeded(view);
        var steps =
            from pod in view.Observation.Pods
            let isServing = isLabelling && IsServing(view, pod)
            where isServing != HasLabel(pod)
            select new MarkServingPod(ObjectReference.Of(pod.Pod), isServing);
        var waits =
            from pod in view.Observation.Pods
            where isLabelling && pod.IsReady && HasCrashedLately(view, pod)
            let message = $"a sidecar of {pod.Name} was restarted a moment ago, and may end again"
            select new Wait("WaitingForPods", message, Starting) { IsLocal = true };
        return new RuleResult([.. steps.Take(MaxSteps)], [.. waits], []);
    }

    /// <summary>Which pods the Service leads to. Until a pod has the label, any pod is better than none.</summary>
    public static ServedPods Choose(ClusterView view) =>
        !IsNeeded(view) ? ServedPods.Ready
        : view.Observation.Pods.Any(pod => HasLabel(pod) && IsServing(view, pod)) ? ServedPods.Labelled
        : view.Observation.Pods.Any(pod => pod.IsReady) ? ServedPods.Ready
        : ServedPods.All;

    static bool IsNeeded(ClusterView view)
    {
        var (goesByLabel, isEmpty) = (GoesByLabel(view), !view.Observation.Pods.Any(pod => pod.IsReady));
        return view.Members.Any(member => member.Pod.IsReady
            ? goesByLabel && HasCrashedLately(view, member.Pod)
            : IsHealthy(view, member) && (goesByLabel || IsLeftOut(view, member, isEmpty)));
    }

    /// <summary>Whether the unready pod of a healthy server is not just about to be ready.</summary>
    static bool IsLeftOut(ClusterView view, Member member, bool isServiceEmpty)
    {
        var since = member.Pod.Pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")
            ?.LastTransitionTime;
        return UnreadyPods.FaultsOf(member.Pod).Any()
            || (isServiceEmpty && member.Pod.Container is { Ready: true })
            || (member.Server.Info.Uptime > Starting && (isServiceEmpty || view.Observation.At - since > Starting));
    }

    static bool HasCrashedLately(ClusterView view, PodObservation pod) => UnreadyPods.SidecarsOf(pod).Any(sidecar =>
        sidecar.RestartCount > 0 && view.Observation.At - sidecar.State?.Running?.StartedAt < Calm);

    /// <summary>A ready pod stays even if the operator cannot reach its server.</summary>
    static bool IsServing(ClusterView view, PodObservation pod) => pod.IsReady
        ? !pod.IsTerminating
        : view.Members.Any(member => member.Pod.Name == pod.Name && IsHealthy(view, member));

    /// <summary>By its own probe, or by what it tells the operator: the probe itself may be what is broken.</summary>
    static bool IsHealthy(ClusterView view, Member member) =>
        member.Pod is { IsTerminating: false, Container.Ready: true }
        || (NodeHealth.IsServing(view, member) && member.Server.Nodes.CoveredSlots.IsFull);

    static bool HasLabel(PodObservation pod) =>
        pod.Pod.Metadata.Labels?.ContainsKey(ClusterMetadata.ServingLabel) == true;

    static bool GoesByLabel(ClusterView view) => view.Observation.Objects.Services.Any(service =>
        service.Metadata.Name == ClusterNames.ClientService(view.Observation.Key.Name)
        && service.Spec?.Selector?.ContainsKey(ClusterMetadata.ServingLabel) == true);
}

/// <summary>Gives a pod the label of those whose servers serve, or takes the label off.</summary>
public sealed record MarkServingPod(ObjectReference Pod, bool IsServing) : IObjectStep, IQuietRepair
{
    public StepLabel Label => new("mark-serving-pod", Pod.Name);

    public string Description => IsServing
        ? $"label {Pod} as serving"
        : $"take the label {ClusterMetadata.ServingLabel} off {Pod}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var labels = new JsonObject { [ClusterMetadata.ServingLabel] = IsServing ? "true" : null };
        await Pod.PatchAsync<V1Pod>(api, new() { ["labels"] = labels }, spec: null, cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }
}
