namespace Slotwise.Reconcilers.State;

/// <summary>A pod of the cluster, with its server's replies.</summary>
/// <param name="Ordinal">The pod's ordinal in the StatefulSet, which says nothing about its role.</param>
/// <param name="Server">
/// The server's replies; null if it was not queried, did not answer, or did not prove to be this pod's server.
/// </param>
/// <param name="WhyNoAnswer">Why there is no <paramref name="Server"/>, for messages; null if there is one.</param>
public sealed record PodObservation(V1Pod Pod, int Shard, int Ordinal, ServerObservation? Server, string? WhyNoAnswer)
{
    // ---- what was found instead of an answer

    /// <summary>
    /// Whether the start script (gate.sh) is delaying the server's start, because the server lost its in-memory data
    /// and a replica may still have the keys. <see cref="WhyNoAnswer"/> says what the script waits for.
    /// </summary>
    public bool IsAtGate { get; init; }

    /// <summary>
    /// The uid of the previous pod on this volume, whose server has exited: that server held a lock on the volume, and
    /// this pod has the lock now (start.sh). Null if none is known. This is proof only on the same node and kernel, as
    /// network file systems may drop a lock while its holder is alive.
    /// </summary>
    public string? ExitedPredecessor { get; init; }

    /// <summary>Whether the server is still loading its data, and replies LOADING to commands.</summary>
    public bool IsLoading { get; init; }

    /// <summary>Whether the server's port refuses connections.</summary>
    public bool RefusesConnections { get; init; }

    /// <summary>Whether the server accepts connections, but does not answer in time.</summary>
    public bool IsUnresponsive { get; init; }

    /// <summary>The command that kills the script for which the server replies BUSY; otherwise null.</summary>
    public string? ScriptKillCommand { get; init; }

    // ---- the pod

    public string Name => Pod.Metadata.Name ?? "";

    public string Uid => Pod.Metadata.Uid ?? "";

    public string? Address => Pod.Status?.PodIP;

    /// <summary>The endpoint, plaintext or TLS, that was queried; null means the plaintext port.</summary>
    public RedisEndpoint? Endpoint { get; init; }

    /// <summary>How to reach the pod's server; null while the pod has no IP address.</summary>
    public ServerReference? Reference => Address is { Length: > 0 } address
        ? new ServerReference(Name, Uid, Endpoint ?? new RedisEndpoint(address, ClusterPorts.Data))
        : null;

    /// <summary>The name of the pod's Kubernetes node; empty until the pod is scheduled.</summary>
    public string NodeName => Pod.Spec?.NodeName ?? "";

    /// <summary>The image of the server's container.</summary>
    public string? Image =>
        Pod.Spec?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer)?.Image;

    /// <summary>Whether the pod has no PVC, which can differ from the spec while volumes are being added.</summary>
    public bool LacksVolume => VolumeClaims.UsesEmptyDir(Pod.Spec);

    public bool IsTerminating => Pod.Metadata.DeletionTimestamp is not null;

    /// <summary>Whether the pod is Ready, so that clients reach it through the Service.</summary>
    public bool IsReady => Condition("Ready") is { Status: "True" };

    /// <summary>Whether the pod is ready, or would be if its exporter ran.</summary>
    public bool IsServerReady => IsReady
        || (Exporter is { Ready: false }
            && Container is not null
            && EssentialContainers.All(container => container.Ready));

    /// <summary>When the pod became Ready, by its node's clock; null while it is not Ready.</summary>
    public DateTimeOffset? ReadySince => IsReady ? Condition("Ready")!.LastTransitionTime : null;

    /// <summary>Since when the pod has not been Ready; null while it is.</summary>
    public DateTimeOffset? UnreadySince =>
        IsReady ? null : Condition("Ready")?.LastTransitionTime ?? Pod.Metadata.CreationTimestamp;

    /// <summary>
    /// Names the sidecar or readiness gate that keeps the pod unready although its server passes the readiness probe;
    /// null if there is none.
    /// </summary>
    public string? ReadinessBlocker =>
        IsServerReady || Container is not { Ready: true } ? null
        : EssentialContainers.FirstOrDefault(container => !container.Ready) is { } sidecar ? $"container {sidecar.Name}"
        : Condition("Ready") is { Reason: "ReadinessGatesNotReady" } ? "a readiness gate"
        : null;

    // ---- its containers, as the kubelet reports them

    /// <summary>The status of the <c>spec.metrics</c> sidecar; null without one, or until it is reported.</summary>
    public V1ContainerStatus? Exporter => ExporterSidecar.IsIn(Pod.Metadata)
        ? Pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == RedisClusterMetrics.ContainerName)
        : null;

    /// <summary>The statuses of all containers but the exporter, which says nothing about the server.</summary>
    IEnumerable<V1ContainerStatus> EssentialContainers => (Pod.Status?.InitContainerStatuses ?? [])
        .Concat(Pod.Status?.ContainerStatuses ?? [])
        .Where(container => container.Name != Exporter?.Name);

    /// <summary>The server's container; null until the kubelet reports on it.</summary>
    public V1ContainerStatus? Container =>
        Pod.Status?.ContainerStatuses?.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);

    /// <summary>When the newest running container started, by the node's clock; null if none is running.</summary>
    public DateTimeOffset? StartedAt =>
        Pod.Status?.ContainerStatuses?.Max(container => container.State?.Running?.StartedAt);

    public bool HasRestarted => Pod.Status?.ContainerStatuses?.Any(container => container.RestartCount > 0) == true;

    /// <summary>How often the server's container was restarted.</summary>
    public int Restarts => Container?.RestartCount ?? 0;

    /// <summary>Whether the server's container is running. If the node is down, this status is stale.</summary>
    public bool IsRunning => Container?.State?.Running is not null;

    /// <summary>Whether the server's container has terminated, and has not been restarted yet.</summary>
    public bool HasExited => Container is
    { State.Terminated: not null } or { LastState.Terminated: not null, State.Waiting: not null };

    /// <summary>The last termination state of the server's container; null if it has never terminated.</summary>
    public V1ContainerStateTerminated? LastExit => Container?.State?.Terminated ?? Container?.LastState?.Terminated;

    /// <summary>Whether the last server process was OOM-killed, and the next one has not started yet.</summary>
    public bool RanOutOfMemory => OomKill.Is(LastExit) && (HasExited || IsLoading || Container?.Started != true);

    /// <summary>
    /// Whether the process that ran at this restart count has exited: no container is running, or a later one is whose
    /// startup probe has not succeeded yet. Restart counts must be compared, as a restarted kubelet reports every
    /// container as not started until its probe succeeds again (Kubernetes up to 1.34). Times are not compared, as node
    /// clocks differ. <c>lastState</c> is missing if the kubelet has removed that container.
    /// </summary>
    /// <param name="restarts">The container's restart count when the server last answered.</param>
    public bool HasExitedSince(int restarts) =>
        HasExited || (Restarts > restarts && Container is { State.Running: not null, Started: not true });

    /// <summary>
    /// Whether the server's container never ran, so that this pod holds no keys and wrote nothing to its volume.
    /// </summary>
    public bool NeverStarted => Container is null or
    {
        RestartCount: 0,
        State: null or { Running: null, Terminated: null },
        LastState: null or { Terminated: null },
    };

    /// <summary>Whether Velero is still restoring the pod's volume. Deleting the pod would abort that.</summary>
    public bool IsBeingRestored => Pod.Status?.InitContainerStatuses?
        .Any(container => container is { Name: "restore-wait", State.Terminated: null }) == true;

    /// <summary>Whether the server is starting or loading, with no known obstacle, and should answer soon.</summary>
    public bool IsStarting => Server is null && !IsTerminating && !IsAtGate && StartProblem is null
        && (IsLoading || RefusesConnections || Container is not { State.Running: not null, Started: true });

    /// <summary>
    /// Why the pod is not running, as Kubernetes reports it: the pod is unschedulable, or a container other than the
    /// exporter does not start. Null if the pod is running or starting normally.
    /// </summary>
    public PodProblem? StartProblem =>
        Condition("PodScheduled") is { Status: "False", Reason: "Unschedulable" } unscheduled
            ? new PodProblem("Unschedulable", unscheduled.Message ?? "")
            : FindStuckContainer();

    PodProblem? FindStuckContainer() => (
        from container in EssentialContainers
        let reason = container.State?.Waiting?.Reason
        let message = container.State?.Waiting?.Message
        where reason is { Length: > 0 } and not ("ContainerCreating" or "PodInitializing")
        select new PodProblem(reason, container.Name == ClusterNames.RedisContainer
            ? WhyNoAnswer ?? message ?? ""
            : $"container {container.Name}: {reason}: {message}")).FirstOrDefault();

    V1Condition? Condition(string type) =>
        Pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == type);
}

/// <summary>Why a pod does not run.</summary>
/// <param name="Reason">One CamelCase word, such as <c>ErrImagePull</c>.</param>
/// <param name="Message">The explanation from the scheduler, the kubelet or the server.</param>
public sealed record PodProblem(string Reason, string Message);
