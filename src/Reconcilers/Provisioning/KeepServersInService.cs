using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Keeps healthy servers in the client Service while their pods are unready for another reason, such as a sidecar. For
/// that time, the operator labels the pods whose servers are serving, and the Service selects by that label. At all
/// other times the Service relies on pod readiness, which needs no operator.
/// </summary>
public static class KeepServersInService
{
    /// <summary>How long a starting pod may stay unready after its server has begun to serve.</summary>
    static readonly TimeSpan StartGracePeriod = TimeSpan.FromSeconds(30);

    /// <summary>How long a restarted sidecar must run to count as stable. It is ready between crashes too.</summary>
    static readonly TimeSpan StableAfter = TimeSpan.FromMinutes(2);

    /// <summary>The most pods to label in one reconcile, so that it stays short even with a thousand pods.</summary>
    const int MaxSteps = 50;

    /// <summary>Labels the serving pods before the Service selects by label, and for as long as it does.</summary>
    public static RuleResult Plan(ClusterView view)
    {
        var isLabelling = SelectsByLabel(view) || IsNeeded(view);
        var steps =
            from pod in view.Observation.Pods
            let isServing = isLabelling && IsServing(view, pod)
            where isServing != HasLabel(pod)
            select new MarkServingPod(ObjectReference.Of(pod.Pod), isServing);
        var waits =
            from pod in view.Observation.Pods
            where isLabelling && pod.IsReady && HasRecentSidecarCrash(view, pod)
            let message = $"a sidecar of {pod.Name} was restarted a moment ago, and may crash again"
            select new Wait("WaitingForPods", message, StartGracePeriod) { IsLocal = true };
        return new RuleResult([.. steps.Take(MaxSteps)], [.. waits], []);
    }

    /// <summary>
    /// Chooses which pods the client Service routes to: the ready ones, or those labelled as serving while readiness is
    /// misleading. If no pod is labelled or ready, all are better than none.
    /// </summary>
    public static ServiceTargets ChooseEndpoints(ClusterView view) =>
        !IsNeeded(view) ? ServiceTargets.Ready
        : view.Observation.Pods.Any(pod => HasLabel(pod) && IsServing(view, pod)) ? ServiceTargets.Labelled
        : view.Observation.Pods.Any(pod => pod.IsReady) ? ServiceTargets.Ready
        : ServiceTargets.All;

    static bool IsNeeded(ClusterView view)
    {
        var (selectsByLabel, isEmpty) = (SelectsByLabel(view), !view.Observation.Pods.Any(pod => pod.IsReady));
        return view.Members.Any(member => member.Pod.IsReady
            ? selectsByLabel && HasRecentSidecarCrash(view, member.Pod)
            : IsHealthy(view, member) && (selectsByLabel || IsLeftOut(view, member, isEmpty)));
    }

    /// <summary>
    /// Whether a healthy server is left out of the client Service because its pod is unready for a lasting reason, such
    /// as a failing sidecar, and not just starting up.
    /// </summary>
    static bool IsLeftOut(ClusterView view, Member member, bool isServiceEmpty)
    {
        var since = member.Pod.Pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")
            ?.LastTransitionTime;
        return UnreadyPods.FaultsOf(member.Pod).Any()
            || (isServiceEmpty && member.Pod.Container is { Ready: true })
            || (member.Server.Info.Uptime > StartGracePeriod
                && (isServiceEmpty || view.Observation.At - since > StartGracePeriod));
    }

    static bool HasRecentSidecarCrash(ClusterView view, PodObservation pod) =>
        UnreadyPods.SidecarsOf(pod).Any(sidecar =>
            sidecar.RestartCount > 0 && view.Observation.At - sidecar.State?.Running?.StartedAt < StableAfter);

    /// <summary>
    /// Whether the pod belongs in the Service. A ready pod does even if the operator cannot reach it.
    /// </summary>
    static bool IsServing(ClusterView view, PodObservation pod) => pod.IsReady
        ? !pod.IsTerminating
        : view.Members.Any(member => member.Pod.Name == pod.Name && IsHealthy(view, member));

    /// <summary>Whether the server is healthy by its probe or by its replies, as the probe may be broken.</summary>
    static bool IsHealthy(ClusterView view, Member member) =>
        member.Pod is { IsTerminating: false, Container.Ready: true }
        || (ServerHealth.IsServing(view, member) && member.Server.NodeTable.CoveredSlots.IsFull);

    static bool HasLabel(PodObservation pod) =>
        pod.Pod.Metadata.Labels?.ContainsKey(ClusterMetadata.ServingLabel) == true;

    static bool SelectsByLabel(ClusterView view) => view.Observation.Objects.Services.Any(service =>
        service.Metadata.Name == ClusterNames.ClientService(view.Observation.Key.Name)
        && service.Spec?.Selector?.ContainsKey(ClusterMetadata.ServingLabel) == true);
}

/// <summary>Adds or removes the pod label that marks a serving server.</summary>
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
