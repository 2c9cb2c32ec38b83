namespace Slotwise.Reconcilers.State;

/// <summary>A pod of the cluster and what its server said.</summary>
/// <param name="Pod">The pod, as cached.</param>
/// <param name="Shard">The index of its shard.</param>
/// <param name="Ordinal">Its number in the StatefulSet, which says nothing about its role.</param>
/// <param name="Server">
/// What its server said; null if it was not asked, did not answer, or did not prove to be this pod's.
/// </param>
/// <param name="WhyNoAnswer">Why there is no <paramref name="Server"/>, for messages; null if there is one.</param>
public sealed record PodObservation(V1Pod Pod, int Shard, int Ordinal, ServerObservation? Server, string? WhyNoAnswer)
{
    // ---- what was found instead of an answer

    /// <summary>
    /// Whether the start script holds the server back, because it lost its memory and a replica may have its keys
    /// (gate.sh). <see cref="WhyNoAnswer"/> says what it waits for.
    /// </summary>
    public bool IsAtGate { get; init; }

    /// <summary>
    /// The uid of the pod that used this volume before, whose server has ended: it held a lock on the volume until
    /// then, and this pod has the lock now (start.sh). Null if none is known. It is proof only on the same host and
    /// kernel, as network file systems may drop a lock while its holder lives.
    /// </summary>
    public string? EndedPredecessor { get; init; }

    /// <summary>Whether its server is still loading its data and answers nothing else.</summary>
    public bool IsLoading { get; init; }

    /// <summary>Whether its server's port refuses connections.</summary>
    public bool IsRefused { get; init; }

    /// <summary>Whether its server accepts connections, and does not answer in time.</summary>
    public bool IsMute { get; init; }

    /// <summary>The command that ends the script for which its server answers BUSY; null for no script.</summary>
    public string? ScriptKill { get; init; }

    // ---- the pod

    public string Name => Pod.Metadata.Name ?? "";

    public string Uid => Pod.Metadata.Uid ?? "";

    public string? Address => Pod.Status?.PodIP;

    /// <summary>How its server was asked, in the clear or by TLS; null for the port in the clear.</summary>
    public RedisEndpoint? Endpoint { get; init; }

    /// <summary>How to reach its server; null while the pod has no address.</summary>
    public ServerReference? Reference => Address is { Length: > 0 } address
        ? new ServerReference(Name, Uid, Endpoint ?? new RedisEndpoint(address, ClusterPorts.Data))
        : null;

    /// <summary>The host it is scheduled to; empty before that.</summary>
    public string Host => Pod.Spec?.NodeName ?? "";

    /// <summary>The image of its server.</summary>
    public string? Image =>
        Pod.Spec?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer)?.Image;

    /// <summary>Whether its files end with it. The spec does not tell while volumes are being added.</summary>
    public bool LacksVolume => VolumeClaims.IsAbsentFrom(Pod.Spec);

    public bool IsTerminating => Pod.Metadata.DeletionTimestamp is not null;

    /// <summary>Whether its readiness probe succeeds, so that clients reach it through the Service.</summary>
    public bool IsReady => Condition("Ready") is { Status: "True" };

    /// <summary>Whether the pod is ready, or would be if its exporter ran.</summary>
    public bool IsServerReady => IsReady
        || (Exporter is { Ready: false } && Container is not null && Essential.All(container => container.Ready));

    /// <summary>Since when it is ready, by the clock of its host; null while it is not.</summary>
    public DateTimeOffset? ReadySince => IsReady ? Condition("Ready")!.LastTransitionTime : null;

    // ---- its containers, as the kubelet reports them

    /// <summary>The container that <c>spec.metrics</c> adds; null without one, or until the kubelet reports.</summary>
    public V1ContainerStatus? Exporter => ExporterSidecar.IsIn(Pod.Metadata)
        ? Pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == RedisClusterMetrics.ContainerName)
        : null;

    /// <summary>All containers but the exporter, which says nothing about the server.</summary>
    IEnumerable<V1ContainerStatus> Essential => (Pod.Status?.InitContainerStatuses ?? [])
        .Concat(Pod.Status?.ContainerStatuses ?? [])
        .Where(container => container.Name != Exporter?.Name);

    /// <summary>The server's container; null until the kubelet reports on it.</summary>
    public V1ContainerStatus? Container =>
        Pod.Status?.ContainerStatuses?.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);

    /// <summary>When the last of its containers was started, by the clock of its host; null if none runs.</summary>
    public DateTimeOffset? StartedAt =>
        Pod.Status?.ContainerStatuses?.Max(container => container.State?.Running?.StartedAt);

    /// <summary>Whether any of its containers was restarted.</summary>
    public bool HasRestarted => Pod.Status?.ContainerStatuses?.Any(container => container.RestartCount > 0) == true;

    /// <summary>How often the server's container was restarted.</summary>
    public int Restarts => Container?.RestartCount ?? 0;

    /// <summary>
    /// Whether the server's container runs. If the host is down, this is only the last that was heard.
    /// </summary>
    public bool IsRunning => Container?.State?.Running is not null;

    /// <summary>Whether the server's container has ended and no other runs in its place.</summary>
    public bool HasEnded => Container is
    { State.Terminated: not null } or { LastState.Terminated: not null, State.Waiting: not null };

    /// <summary>How the server's container ended last; null if it never has.</summary>
    public V1ContainerStateTerminated? LastEnd => Container?.State?.Terminated ?? Container?.LastState?.Terminated;

    /// <summary>Whether the kernel killed its last server for memory, and the next one has not started yet.</summary>
    public bool RanOutOfMemory => MemoryKill.Is(LastEnd) && (HasEnded || IsLoading || Container?.Started != true);

    /// <summary>
    /// Whether the process that ran after this many restarts has ended: no container runs, or a later one runs whose
    /// startup probe has not succeeded yet. The restarts must be compared, as a kubelet that was restarted itself
    /// reports every container as not started until its probe succeeds again (Kubernetes up to 1.34). No times are
    /// compared, as the clocks of hosts differ. The last state is missing if the kubelet has removed that container.
    /// </summary>
    /// <param name="restarts">How often the container had been restarted when its server last answered.</param>
    public bool HasEndedSince(int restarts) =>
        HasEnded || (Restarts > restarts && Container is { State.Running: not null, Started: not true });

    /// <summary>
    /// Whether the server's container never ran, so that this pod holds no keys and wrote nothing to its volume.
    /// </summary>
    public bool NeverStarted => Container is null or
    {
        RestartCount: 0,
        State: null or { Running: null, Terminated: null },
        LastState: null or { Terminated: null },
    };

    /// <summary>Whether Velero is still copying files onto its volume. The end of the pod would abort that.</summary>
    public bool IsBeingRestored => Pod.Status?.InitContainerStatuses?
        .Any(container => container is { Name: "restore-wait", State.Terminated: null }) == true;

    /// <summary>
    /// Whether its server should answer soon: it is starting or loading, and nothing known is in the way.
    /// </summary>
    public bool IsStarting => Server is null && !IsTerminating && !IsAtGate && StartProblem is null
        && (IsLoading || IsRefused || Container is not { State.Running: not null, Started: true });

    /// <summary>
    /// What keeps the pod from running, in the words of Kubernetes: it cannot be scheduled, or one of its containers
    /// other than the exporter does not start. Null if it runs or is on its way.
    /// </summary>
    public PodTrouble? StartProblem =>
        Condition("PodScheduled") is { Status: "False", Reason: "Unschedulable" } unscheduled
            ? new PodTrouble("Unschedulable", unscheduled.Message ?? "")
            : FindStuckContainer();

    PodTrouble? FindStuckContainer() => (
        from container in Essential
        let reason = container.State?.Waiting?.Reason
        let message = container.State?.Waiting?.Message
        where reason is { Length: > 0 } and not ("ContainerCreating" or "PodInitializing")
        select new PodTrouble(reason, container.Name == ClusterNames.RedisContainer
            ? WhyNoAnswer ?? message ?? ""
            : $"container {container.Name}: {reason}: {message}")).FirstOrDefault();

    V1Condition? Condition(string type) =>
        Pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == type);
}

/// <summary>Why a pod does not run.</summary>
/// <param name="Reason">In one CamelCase word, such as <c>ErrImagePull</c>.</param>
/// <param name="Message">What the scheduler, the kubelet or the server says about it.</param>
public sealed record PodTrouble(string Reason, string Message);
