using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Says why Kubernetes calls a pod unready whose server runs. A sidecar is any container but the server's, also a
/// native one or one that a webhook added.
/// </summary>
public static class UnreadyPods
{
    /// <summary>
    /// Sidecars that only the user can mend. <see cref="ReportExporters"/> speaks for the exporter, and pods of an
    /// earlier template are replaced anyway.
    /// </summary>
    public static RuleResult RefuseSidecars(ClusterView view) => RuleResult.Of(
    [
        .. from shard in RollState.Of(view).Shards
           from pod in shard.Pods
           where shard.IsCurrent(pod) && pod is { Server: not null, IsTerminating: false }
           from sidecar in SidecarsOf(pod)
           where sidecar.Name != pod.Exporter?.Name
           let fault = FaultOf(pod, sidecar)
           where fault is not null
           select new Refusal(
               "SidecarFailing",
               $"the server of {pod.Name} runs, but {fault}. "
               + "Correct or remove the container, in spec.podTemplate or in the webhook that adds it"),
    ]);

    /// <summary>Why the pod of a server that answers is not ready.</summary>
    public static string Explain(ClusterView view, PodObservation pod)
    {
        var ready = pod.Pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready");
        List<string> causes =
        [
            .. SidecarsOf(pod).Where(sidecar => !sidecar.Ready)
                .Select(sidecar => FaultOf(pod, sidecar) ?? DelayOf(pod, sidecar)),
            .. pod.Container is { Ready: false } ? [ExplainProbe(view, pod)] : Array.Empty<string>(),
        ];
        return causes.Count > 0 ? string.Join(", and ", causes)
            : view.Observation.Host(pod.Host) is { IsReady: false } ? $"its node {pod.Host} does not report"
            : ready is { Reason: "ReadinessGatesNotReady" } ? $"a readiness gate holds it back: {ready.Message}"
            : ready?.Message ?? "its kubelet has not said so yet";
    }

    /// <summary>The sidecars that do not start or keep ending. Such an init container holds the server back.</summary>
    public static IEnumerable<string> FaultsOf(PodObservation pod) =>
        SidecarsOf(pod).Select(sidecar => FaultOf(pod, sidecar)).OfType<string>();

    public static IEnumerable<V1ContainerStatus> SidecarsOf(PodObservation pod) =>
        (pod.Pod.Status?.InitContainerStatuses ?? []).Concat(pod.Pod.Status?.ContainerStatuses ?? [])
            .Where(container => container.Name != ClusterNames.RedisContainer);

    /// <summary>
    /// Null for a container that runs, is on its way, or has ended for the first time. Its last words are left out, as
    /// they may hold a secret.
    /// </summary>
    static string? FaultOf(PodObservation pod, V1ContainerStatus sidecar)
    {
        var end = sidecar switch
        {
            { Ready: false, State.Terminated: { } now, RestartCount: > 0 } => now,
            { State.Waiting.Reason: "CrashLoopBackOff" } => sidecar.LastState?.Terminated,
            _ => null,
        };
        if (end is not null)
        {
            var how = end.Reason == "OOMKilled" ? "running out of memory" : $"ending with exit code {end.ExitCode}";
            return $"container {sidecar.Name} keeps {how} "
                + $"(see kubectl logs {pod.Name} -n {pod.Pod.Metadata.NamespaceProperty} -c {sidecar.Name} --previous)";
        }

        var waiting = sidecar.State?.Waiting;
        return waiting?.Reason is null or "" or "ContainerCreating" or "PodInitializing"
            ? null
            : $"container {sidecar.Name} does not start ({waiting.Reason}: {waiting.Message})";
    }

    static string DelayOf(PodObservation pod, V1ContainerStatus sidecar) => sidecar switch
    {
        { State.Terminated: { } end } => $"container {sidecar.Name} has ended with exit code {end.ExitCode}",
        { State.Running: null } => $"container {sidecar.Name} has not started yet",
        { Started: false } => $"container {sidecar.Name} has not passed its startup probe ({SeeEvents(pod)})",
        _ => $"container {sidecar.Name} does not pass its readiness probe ({SeeEvents(pod)})",
    };

    /// <summary>What probe.sh looks at. No figure is named, as the status must not change with traffic.</summary>
    static string ExplainProbe(ClusterView view, PodObservation pod)
    {
        var server = pod.Server!;
        var lag = view.LeaderOf(pod.Shard)?.Server.Info.MasterOffset - server.Info.ReplicaOffset;
        return $"container {ClusterNames.RedisContainer} does not pass its readiness probe" + server switch
        {
            { Info.IsLoading: true } => ", as the server loads its data",
            { IsMaster: false, IsInSync: false } => ", as the replica is not in sync with its master",
            { IsMaster: false } when lag > HandoverLimits.PlannedLag => ", and the replica is behind its master",
            _ => $", though the server answers ({SeeEvents(pod)})",
        };
    }

    static string SeeEvents(PodObservation pod) =>
        $"see kubectl describe pod {pod.Name} -n {pod.Pod.Metadata.NamespaceProperty}";
}
