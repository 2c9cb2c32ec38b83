namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// When a replica may take over from its master. The operator and the scripts in the pods share these limits; the
/// scripts read them from shard.sh.
/// </summary>
public static class HandoverLimits
{
    /// <summary>
    /// How many bytes a replica may lag behind before a planned handover. Its master holds clients back until it has
    /// caught up.
    /// </summary>
    public const long PlannedLag = 1 << 20;

    /// <summary>
    /// How many bytes a replica may lag behind if its master ends anyway, or if the replica is to count as ready.
    /// Waiting for a smaller lag could cost the writes that it lacks.
    /// </summary>
    public const long FinalLag = 16 << 20;

    /// <summary>
    /// Masters refuse a second vote about the same master for this many times cluster-node-timeout (cluster.c, auth of
    /// a failover). A handover that is asked for earlier fails, and clients wait five seconds for nothing.
    /// </summary>
    public const int VoterMemory = 2;

    /// <summary>
    /// A node keeps the votes of its last election for this many times cluster-node-timeout. Asked to stand again
    /// within that time, it could promote itself with the old votes, and the shard would have two masters for a moment.
    /// </summary>
    public const int CandidateMemory = 4;

    /// <summary>A server gives up a handover after this time (CLUSTER_MF_TIMEOUT).</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(5);

    /// <summary>Seconds that a master waits at its shutdown for replicas to catch up (shutdown-timeout).</summary>
    public const int ShutdownSeconds = 15;

    /// <summary>Seconds of a pod's grace period that are kept for the handover itself and for the shutdown.</summary>
    public const int ReservedSeconds = ShutdownSeconds + 10;

    /// <summary>Seconds that the hook waits at least for an answer of its own server while that is busy.</summary>
    public const int BusySeconds = 15;

    /// <summary>
    /// Seconds for which a name server may repeat that a name does not exist: the 30 with which CoreDNS is commonly set
    /// up, and a margin.
    /// </summary>
    public const int NameMemorySeconds = 35;

    /// <summary>
    /// The title of its process by which the operator tells a server's hook that no pod will follow. The probe leaves
    /// a title alone that does not begin with <c>{title}</c>.
    /// </summary>
    public const string DismissedTitle = "dismissed {title}";

    /// <summary>As shell variables.</summary>
    public static string Script { get; } = string.Create(CultureInfo.InvariantCulture, $"""
        max_lag={FinalLag}
        voter_memory={VoterMemory}
        candidate_memory={CandidateMemory}
        failover_seconds={Duration.TotalSeconds}
        reserved_seconds={ReservedSeconds}
        busy_seconds={BusySeconds}
        name_memory={NameMemorySeconds}
        """);
}
