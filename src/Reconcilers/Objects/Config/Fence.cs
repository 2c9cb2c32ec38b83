namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The settings and timing of fencing. With <c>spec.recovery.nodeLoss: Fast</c>, a master accepts writes only while a
/// replica acknowledges them, so a partitioned master stops by itself. See docs/contributing/fencing.md.
/// </summary>
public static class Fence
{
    /// <summary>
    /// The <c>min-replicas-to-write</c> of a fenced master. It is not set in the shared redis.conf, nor on a replica,
    /// as a newly promoted master has no replica yet.
    /// </summary>
    public const int MinReplicas = 1;

    /// <summary>
    /// The seconds to which min-replicas-max-lag and repl-ping-replica-period are set with <c>nodeLoss: Fast</c>, so
    /// that a cut-off master soon rejects writes.
    /// </summary>
    public const string Period = "1";
    public const string DefaultPeriod = "10";

    /// <summary>The directives for the oldest allowed replica ACK and the master's ping interval, in seconds.</summary>
    public static readonly IReadOnlyList<string> PeriodDirectives =
        ["min-replicas-max-lag", "repl-ping-replica-period"];

    /// <summary>
    /// Extra time for a cut-off master to start rejecting writes, as its timer usually fires a little late.
    /// </summary>
    public static readonly TimeSpan Margin = TimeSpan.FromSeconds(0.1);

    /// <summary>
    /// The longest time from a replica's last ACK to the last write that an unsaturated master accepts. A master
    /// compares whole seconds, so a lag of 1 lasts up to 2 s, and it counts its replicas once a second.
    /// </summary>
    public static readonly TimeSpan StopsWritesWithin = TimeSpan.FromSeconds(3) + Margin;

    /// <summary>The time until writes stop on a master whose latency is unmeasured. Allows 300 ms commands.</summary>
    public static readonly TimeSpan StopsUnmeasuredWithin = StopsWritesWithin + TimeSpan.FromSeconds(3.6);

    /// <summary>
    /// Whether a master counts connections besides its own replicas, such as a backup. Duplicates are ignored, as after
    /// a partition a master also lists a replica's dead link.
    /// </summary>
    public static bool HasForeignReplicas(RedisInfo master, int replicas) =>
        master.StreamReaders > 0 || master.Replicas.DistinctBy(link => (link.Ip, link.Port)).Count() > replicas;

    /// <summary>
    /// Whether a server has min-replicas-max-lag and repl-ping-replica-period at 1 s, so that as a cut-off master it
    /// would reject writes in the expected time.
    /// </summary>
    public static bool IsPrepared(IReadOnlyDictionary<string, string> directives) =>
        PeriodDirectives.All(name => directives.GetValueOrDefault(name) == Period);
}
