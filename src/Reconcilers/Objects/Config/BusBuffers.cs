using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Computes <c>cluster-link-sendbuf-limit</c>, above which a server closes its cluster bus link to a peer. PUBLISH
/// sends each message to every server, so without a limit one frozen server fills the memory of all that publish. A
/// closed link loses its queued messages, so the limit should also admit the largest message that subscribers accept.
/// </summary>
public static class BusBuffers
{
    public const string Directive = "cluster-link-sendbuf-limit";

    /// <summary>The lowest limit that the operator sets, in bytes. Gossip needs far less.</summary>
    public const long MinLimit = 2 << 20;

    /// <summary>The limit in bytes if nothing limits the server's memory, as for a replica's buffer.</summary>
    const long WithoutMemoryLimit = 256 << 20;

    /// <summary>The default of <c>client-query-buffer-limit</c>, which no command can exceed.</summary>
    const long LargestCommand = 1 << 30;

    /// <summary>Returns the limit for redis.conf in bytes. It is safe without the operator.</summary>
    /// <param name="memory">Each server's memory limit in bytes; null for no limit.</param>
    public static long InitialLimit(RedisClusterSpec spec, decimal? memory)
    {
        var maxMemory = RedisConfig.SpecMaxMemory(spec) ?? RedisConfig.MaxMemory(spec, memory) ?? 0;
        var largest = LargestMessage(spec);
        if (memory is not { } limit)
        {
            return maxMemory > 0 ? WithinMaxMemory(maxMemory, largest) : Math.Max(largest, WithoutMemoryLimit);
        }

        var copies = CountCopies(spec.Image.Split('@')[0].Split(':')[^1], CountPeers(spec));
        return SafeLimit(new MemoryLevels((long)limit, maxMemory), largest, copies);
    }

    /// <summary>Returns the limit with which a full server stays within its container if all peers freeze.</summary>
    public static long SafeLimit(MemoryLevels levels, long largestMessage, int copies) =>
        Math.Min(WithinMaxMemory(levels.MaxMemory, largestMessage), Round(levels.Headroom / copies));

    /// <summary>
    /// Returns how many copies of a message a server can hold. Redis 7.0 has one for each link, and later versions
    /// share one among all links.
    /// </summary>
    /// <param name="version">The server's version, or the tag of its image.</param>
    public static int CountCopies(string version, int peers) =>
        version.StartsWith("7.0", StringComparison.Ordinal) ? Math.Max(1, peers) : 1;

    public static int CountPeers(RedisClusterSpec spec) => (spec.Shards * (spec.ReplicasPerShard + 1)) - 1;

    /// <summary>Returns the bytes above which a message disconnects its subscribers on any server.</summary>
    public static long LargestMessage(RedisClusterSpec spec) =>
        OutputBufferLimits.OfSubscribers(RedisConfig.FromSpec(spec, OutputBufferLimits.Directive))
            is > 0 and < LargestCommand and var bytes ? bytes : LargestCommand;

    /// <summary>Rounds a limit down to whole mebibytes, but not below <see cref="MinLimit"/>.</summary>
    public static long Round(long bytes) => Math.Max(MinLimit, bytes >> 20 << 20);

    /// <summary>
    /// Queued messages count towards maxmemory, so they get at most a sixth of it. A large server gets more than one
    /// message needs, for bursts.
    /// </summary>
    static long WithinMaxMemory(long maxMemory, long largestMessage) =>
        Round(Math.Min(Math.Max(largestMessage, Math.Max(32 << 20, maxMemory / 32)), maxMemory / 6));
}
