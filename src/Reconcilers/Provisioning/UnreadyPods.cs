using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Explains why a pod is unready although its server runs. A sidecar here is any container but the server's, including
/// native sidecars and injected ones.
/// </summary>
public static class UnreadyPods
{
    /// <summary>
    /// Reports failing sidecars, which only the user can fix. <see cref="ReportExporters"/> covers the exporter, and
    /// pods of an outdated template are skipped, as they will be replaced anyway.
    /// </summary>
    public static RuleResult RefuseSidecars(ClusterView view) => RuleResult.Of(
    [
        .. from shard in RolloutState.Of(view).Shards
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

    /// <summary>Returns why a pod is not ready although its server responds.</summary>
    public static string Explain(ClusterView view, PodObservation pod)
    {
        var ready = pod.Pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready");
        List<string> causes =
        [
            .. SidecarsOf(pod).Where(sidecar => !sidecar.Ready)
                .Select(sidecar => FaultOf(pod, sidecar) ?? ExplainNotReady(pod, sidecar)),
            .. pod.Container is { Ready: false } ? [ExplainProbe(view, pod)] : Array.Empty<string>(),
        ];
        return causes.Count > 0 ? string.Join(", and ", causes)
            : view.Observation.FindNode(pod.NodeName) is { IsReady: false } ? $"its node {pod.NodeName} does not report"
            : ready is { Reason: "ReadinessGatesNotReady" } ? $"a readiness gate holds it back: {ready.Message}"
            : ready?.Message ?? "its kubelet has not reported it as ready yet";
    }

    /// <summary>Describes the sidecars that cannot start or keep crashing. Init containers block the server.</summary>
    public static IEnumerable<string> FaultsOf(PodObservation pod) =>
        SidecarsOf(pod).Select(sidecar => FaultOf(pod, sidecar)).OfType<string>();

    public static IEnumerable<V1ContainerStatus> SidecarsOf(PodObservation pod) =>
        (pod.Pod.Status?.InitContainerStatuses ?? []).Concat(pod.Pod.Status?.ContainerStatuses ?? [])
            .Where(container => container.Name != ClusterNames.RedisContainer);

    /// <summary>
    /// Describes a sidecar's failure; null if it is running, starting, or has exited only once. Its termination message
    /// is left out, as it may contain a secret.
    /// </summary>
    static string? FaultOf(PodObservation pod, V1ContainerStatus sidecar)
    {
        var exit = sidecar switch
        {
            { Ready: false, State.Terminated: { } now, RestartCount: > 0 } => now,
            { State.Waiting.Reason: "CrashLoopBackOff" } => sidecar.LastState?.Terminated,
            _ => null,
        };
        if (exit is not null)
        {
            var how = exit.Reason == "OOMKilled" ? "running out of memory" : $"exiting with code {exit.ExitCode}";
            return $"container {sidecar.Name} keeps {how} "
                + $"(see kubectl logs {pod.Name} -n {pod.Pod.Metadata.NamespaceProperty} -c {sidecar.Name} --previous)";
        }

        var waiting = sidecar.State?.Waiting;
        return waiting?.Reason is null or "" or "ContainerCreating" or "PodInitializing"
            ? null
            : $"container {sidecar.Name} does not start ({waiting.Reason}: {waiting.Message})";
    }

    static string ExplainNotReady(PodObservation pod, V1ContainerStatus sidecar) => sidecar switch
    {
        { State.Terminated: { } exit } => $"container {sidecar.Name} has exited with code {exit.ExitCode}",
        { State.Running: null } => $"container {sidecar.Name} has not started yet",
        { Started: false } => $"container {sidecar.Name} has not passed its startup probe ({SeeEvents(pod)})",
        _ => $"container {sidecar.Name} does not pass its readiness probe ({SeeEvents(pod)})",
    };

    /// <summary>Explains why probe.sh fails. It gives no numbers, as the status must not change with traffic.</summary>
    static string ExplainProbe(ClusterView view, PodObservation pod)
    {
        var server = pod.Server!;
        var lag = view.LeaderOf(pod.Shard)?.Server.Info.MasterOffset - server.Info.ReplicaOffset;
        return $"container {ClusterNames.RedisContainer} does not pass its readiness probe" + server switch
        {
            { Info.IsLoading: true } => ", as the server loads its data",
            { IsMaster: false, IsInSync: false } => ", as the replica is not in sync with its master",
            { IsMaster: false } when lag > HandoverLimits.MaxPlannedLag => ", and the replica is behind its master",
            _ => $", though the server answers ({SeeEvents(pod)})",
        };
    }

    static string SeeEvents(PodObservation pod) =>
        $"see kubectl describe pod {pod.Name} -n {pod.Pod.Metadata.NamespaceProperty}";
}
