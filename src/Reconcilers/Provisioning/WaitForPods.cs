using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Waits for the pods that the StatefulSets create. The messages quote Kubernetes and the servers on why a pod is
/// missing or not ready.
/// </summary>
public static class WaitForPods
{
    const string WaitingForPods = "WaitingForPods";

    /// <summary>The requeue delay in case a watch event for a pod is lost.</summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(5);

    public static RuleResult Plan(ClusterView view) => new([], [.. Find(view).Select(absent => absent.Wait)], []);

    /// <summary>Returns a wait for each pod that is missing or not ready, with the pod's name.</summary>
    public static IEnumerable<(string Pod, Wait Wait)> Find(ClusterView view) =>
        WaitForWanted(view).Concat(WaitForSurplus(view));

    static IEnumerable<(string Pod, Wait Wait)> WaitForWanted(ClusterView view) =>
        from shard in Enumerable.Range(0, view.Spec.Shards)
        where view.StatefulSet(shard) is not null
        from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
        let wait = WaitFor(view, shard, ordinal)
        where wait is not null
        select (ClusterNames.Pod(view.Observation.Key.Name, shard, ordinal), wait with { Pod = (shard, ordinal) });

    static Wait? WaitFor(ClusterView view, int shard, int ordinal)
    {
        var (ns, cluster) = view.Observation.Key;
        var name = ClusterNames.Pod(cluster, shard, ordinal);
        return view.Observation.Pod(shard, ordinal) switch
        {
            null => new Wait(
                WaitingForPods,
                $"{name} does not exist yet "
                + $"(see kubectl describe statefulset {ClusterNames.Shard(cluster, shard)} -n {ns})",
                RequeueDelay),
            { IsTerminating: true } pod => new Wait(
                WaitingForPods,
                $"{name} is being deleted{HintOnLostNode(view, pod)}",
                RequeueDelay),
            { Server: null } pod =>
                new Wait(ReasonOf(pod), $"{name}: {Explain(view, pod)}", RequeueDelayFor(view, pod)),

            // This pod cannot be ready until its server has joined the cluster. Other rules report what is missing.
            { Server: { } server, IsReady: false } when IsJoining(server) => null,

            // The pod is unready, but its server responds. Rules trust those replies over the readiness probe, so this
            // wait is only reported, and blocks no change.
            { IsReady: false } pod =>
                new Wait(WaitingForPods, $"{name} is not ready: {UnreadyPods.Explain(view, pod)}", RequeueDelay)
                {
                    IsLocal = true,
                },
            _ => null,
        };
    }

    static bool IsJoining(ServerObservation server) =>
        (server.IsMaster || server.IsInSync) && !(server.Cluster.IsOk && server.NodeTable.CoveredSlots.IsFull);

    /// <summary>
    /// Reports stuck pods of surplus shards. This blocks nothing: rules that need them wait themselves.
    /// </summary>
    static IEnumerable<(string Pod, Wait Wait)> WaitForSurplus(ClusterView view) =>
        from pod in view.Observation.Pods
        where view.SurplusShards.Contains(pod.Shard)
            && pod is { Server: null, IsTerminating: false, StartProblem: not null }
        let problem = Unschedulable(pod) ?? pod.WhyNoAnswer
        let message = $"{pod.Name}: {problem}{HintOnVolume(view, pod)}"
        select (pod.Name, new Wait(ReasonOf(pod), message, RequeueDelay) { IsLocal = true });

    /// <summary>Returns the wait's reason, such as <c>ErrImagePull</c>, so that the status shows the cause.</summary>
    static string ReasonOf(PodObservation pod) => pod.Container?.State?.Waiting?.Reason switch
    {
        { Length: > 0 } reason and not ("ContainerCreating" or "PodInitializing") => reason,
        _ when Unschedulable(pod) is not null => "Unschedulable",
        _ => WaitingForPods,
    };

    /// <summary>Returns the scheduler's message for an unschedulable pod; null for any other pod.</summary>
    static string? Unschedulable(PodObservation pod) => pod.Pod.Status?.Conditions?
        .FirstOrDefault(condition => condition is { Type: "PodScheduled", Status: "False" })?.Message;

    static string Explain(ClusterView view, PodObservation pod) => string.Concat(
        pod is { RanOutOfMemory: true, HasExited: false } ? $"{OomKill.Message}, and starts again: " : "",
        Unschedulable(pod) ?? pod.WhyNoAnswer,
        string.Concat(UnreadyPods.FaultsOf(pod).Select(fault => $", and {fault}")),
        HintOnClaim(view, pod),
        HintOnVolume(view, pod),
        HintOnSpread(view, pod),
        HintOnPassword(view, pod),
        HintOnMesh(view, pod));

    static TimeSpan RequeueDelayFor(ClusterView view, PodObservation pod) =>
        pod.Container?.State?.Running?.StartedAt is { } started
            ? ClusterView.Backoff(view.Observation.At - started)
            : RequeueDelay;

    /// <summary>
    /// Returns advice for a pod on a lost node. Kubernetes does not replace a pod until its node confirms that it has
    /// terminated.
    /// </summary>
    static string HintOnLostNode(ClusterView view, PodObservation pod) =>
        view.Observation.FindNode(pod.NodeName) is { IsReady: false, IsOutOfService: false } node
            ? $", but its node {node.Name} does not report: if it is off for good, delete its Node or taint it with "
            + "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute, so that the pod is replaced"
            + (SurvivingCopy.Find(view, pod) is null ? "" : $". {HowToReplace(view, pod)}")
            : "";

    /// <summary>Returns advice for an unbound PVC, as the scheduler names neither the PVC nor its class.</summary>
    static string HintOnClaim(ClusterView view, PodObservation pod)
    {
        if (!NormalStartup.AwaitsVolume(pod)
            || view.Observation.ClaimOf(pod.Name) is not { Status.Phase: not "Bound" } claim)
        {
            return "";
        }

        var name = claim.Metadata.Name;
        return claim.Spec?.StorageClassName is { } storageClass
            ? $". PVC {name} has no volume; its class (spec.storage.storageClassName) is {storageClass}: "
            + $"see kubectl describe pvc {name} -n {claim.Metadata.NamespaceProperty}. "
            + "Make that class work, or name another one"
            : $". PVC {name} has no volume, as spec.storage.storageClassName is not set "
            + "and the Kubernetes cluster has no default class: "
            + "kubectl annotate storageclass NAME storageclass.kubernetes.io/is-default-class=true "
            + "makes one the default, which the PVC then takes";
    }

    /// <summary>Returns advice for a pod that would wait forever for the zone or node of its volume.</summary>
    static string HintOnVolume(ClusterView view, PodObservation pod)
    {
        // The scheduler's wording changed in Kubernetes 1.34.
        var isPinned = IsUnschedulableFor(pod, "volume node affinity conflict")
            || IsUnschedulableFor(pod, "didn't match PersistentVolume's node affinity");
        return isPinned && view.Observation.ClaimOf(pod.Name)?.Metadata.Name is { } claim
            ? " Its volume can only be used in the zone or on the node where it was made. "
            + (view.MasterOf(pod.Shard) is { } master
                ? $"{master} has the keys of the shard. {HowToReplace(view, pod)}"
                : $"Bring that zone or node back, as PVC {claim} may hold the last copy of the shard's keys")
            : "";
    }

    static string HowToReplace(ClusterView view, PodObservation pod) =>
        $"To replace this pod{(view.HasVolume(pod) ? " and its volume" : "")}, run: "
        + PodAnnotations.ReplaceCommand(pod.Pod);

    static string HintOnSpread(ClusterView view, PodObservation pod)
    {
        var field = view.Spec.Scheduling switch
        {
            { Hosts: Spread.Required } => "hosts",
            { Zones: Spread.Required } => "zones",
            _ => null,
        };
        return field is not null && IsUnschedulableFor(pod, "anti-affinity")
            ? $" spec.scheduling.{field} is Required, so no two pods of a shard share one: "
            + $"add {(field == "hosts" ? "nodes" : field)}, or have fewer replicas"
            : "";
    }

    static bool IsUnschedulableFor(PodObservation pod, string reason) =>
        Unschedulable(pod)?.Contains(reason, StringComparison.Ordinal) == true;

    /// <summary>
    /// Names the pod's service mesh, as a proxy that rejects the operator looks like a broken server.
    /// </summary>
    static string HintOnMesh(ClusterView view, PodObservation pod) =>
        pod.IsRunning && ServiceMesh.Of(view.Observation.Cluster, pod.Pod) is { } mesh
            ? $" (it is in the service mesh {mesh.Name}: see the condition Meshed)"
            : "";

    /// <summary>Returns advice for WRONGPASS: running servers still expect the password they started with.</summary>
    static string HintOnPassword(ClusterView view, PodObservation pod)
    {
        var secret = ClusterNames.CredentialsSecret(view.Observation.Key.Name);
        return pod.WhyNoAnswer?.Contains("WRONGPASS", StringComparison.Ordinal) == true
            ? $": Secret {secret} was changed, and lost the password that the server knows; "
            + $"put that one back as {CredentialKeys.PasswordOf(Credentials.OperatorUser)}"
            : "";
    }
}
