namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// When a replica may take over from its master. The operator and the scripts in the pods share these limits; the
/// scripts read them from shard.sh.
/// </summary>
public static class HandoverLimits
{
    /// <summary>
    /// The most bytes that a replica may lag before a planned handover. The master pauses clients until the replica has
    /// caught up.
    /// </summary>
    public const long MaxPlannedLag = 1 << 20;

    /// <summary>
    /// The most bytes that a replica may lag if its master is terminating anyway, or to count as ready. Waiting for a
    /// smaller lag could lose the writes that the replica lacks.
    /// </summary>
    public const long MaxFinalLag = 16 << 20;

    /// <summary>
    /// The multiple of cluster-node-timeout for which masters refuse a second vote about the same master (failover auth
    /// in cluster.c). A handover that is requested earlier fails, and clients wait five seconds for nothing.
    /// </summary>
    public const int VoterCooldownFactor = 2;

    /// <summary>
    /// The multiple of cluster-node-timeout for which a server keeps the votes of its last election. In another
    /// failover within that time, it could promote itself with the old votes, and the shard would briefly have two
    /// masters.
    /// </summary>
    public const int CandidateCooldownFactor = 4;

    /// <summary>The time after which a server aborts a manual failover (CLUSTER_MF_TIMEOUT).</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Seconds that a master waits at its shutdown for replicas to catch up (shutdown-timeout).</summary>
    public const int ShutdownSeconds = 15;

    /// <summary>Seconds of a pod's grace period that are kept for the handover itself and for the shutdown.</summary>
    public const int ReservedSeconds = ShutdownSeconds + 10;

    /// <summary>The minimum seconds that the preStop hook waits for its pod's busy Redis server to reply.</summary>
    public const int BusySeconds = 15;

    /// <summary>
    /// The seconds for which DNS may cache that a name does not exist: the 30 that are common for CoreDNS, plus a
    /// margin.
    /// </summary>
    public const int NegativeDnsCacheSeconds = 35;

    /// <summary>
    /// The <c>proc-title-template</c> by which the operator signals to the preStop hook that the pod will not be
    /// replaced. The probe does not overwrite a title that does not begin with <c>{title}</c>.
    /// </summary>
    public const string DismissedTitle = "dismissed {title}";

    /// <summary>The lag and time limits for handing over a master, as shell variables for the pods' shard.sh.</summary>
    public static string Script { get; } = string.Create(CultureInfo.InvariantCulture, $"""
        max_lag={MaxFinalLag}
        voter_memory={VoterCooldownFactor}
        candidate_memory={CandidateCooldownFactor}
        failover_seconds={Timeout.TotalSeconds}
        reserved_seconds={ReservedSeconds}
        busy_seconds={BusySeconds}
        name_memory={NegativeDnsCacheSeconds}
        """);
}
