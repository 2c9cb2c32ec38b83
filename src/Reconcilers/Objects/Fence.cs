namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// With <c>spec.recovery.nodeLoss: Fast</c>, a master takes writes only while it hears from a replica. So a master
/// that is cut off stops by itself. docs/contributing/fencing.md has the reasoning.
/// </summary>
public static class Fence
{
    /// <summary>
    /// The value of <see cref="WriteBar.Directive"/>. It is not in the shared redis.conf, nor on a replica: a server
    /// that has just become master has no replica yet.
    /// </summary>
    public const int Raised = 1;

    public const string Period = "1";
    public const string DefaultPeriod = "10";

    /// <summary>How old a replica's last confirmation may be, and how often a master pings, in seconds.</summary>
    public static readonly IReadOnlyList<string> Periods = ["min-replicas-max-lag", "repl-ping-replica-period"];

    /// <summary>For the usual delays of a master's timer.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromSeconds(0.1);

    /// <summary>
    /// From the last confirmation to the last write, on a master that is not saturated. A master compares whole
    /// seconds, so a lag of 1 lasts up to 2 s, and it counts its replicas once a second.
    /// </summary>
    public static readonly TimeSpan ClosesWithin = TimeSpan.FromSeconds(3) + Margin;

    /// <summary>The same for a master that this operator never heard. It allows for commands of 300 ms.</summary>
    public static readonly TimeSpan ClosesUnmeasuredWithin = ClosesWithin + TimeSpan.FromSeconds(3.6);

    /// <summary>
    /// Whether a master counts others than its own replicas. After a cut, it lists a replica's dead link too.
    /// </summary>
    public static bool HasStrangers(RedisInfo master, int replicas) =>
        master.Readers > 0 || master.Replicas.DistinctBy(link => (link.Ip, link.Port)).Count() > replicas;

    /// <summary>Whether a server has the directives on which the times above depend.</summary>
    public static bool IsPrepared(IReadOnlyDictionary<string, string> directives) =>
        Periods.All(name => directives.GetValueOrDefault(name) == Period);
}
