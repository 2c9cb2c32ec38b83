namespace Slotwise.Redis.Sizes;

/// <summary>
/// The free memory of a server's container, which is OOM-killed at its limit (law 22). A fork shares the server's pages
/// copy-on-write, so it needs anything up to the full resident memory. <see cref="MemoryUse"/> breaks the resident
/// memory down.
/// </summary>
/// <param name="Resident">The server's resident memory without a fork, in bytes.</param>
/// <param name="Limit">The memory limit of its container, in bytes.</param>
public readonly record struct ContainerMemory(long Resident, long Limit)
{
    /// <summary>The reserve for probes and sockets. start.sh keeps the same reserve.</summary>
    const long FixedReserve = 8 << 20;

    /// <summary>1/50 of the limit is reserved for the kernel's page tables and for a late write pause.</summary>
    const int ReserveDivisor = 50;

    /// <summary>
    /// A fork needs at least 1/32 of the server's memory for copy-on-write, even with the strongest write throttling.
    /// </summary>
    const int MinCopiedDivisor = 32;

    /// <summary>
    /// The container memory limits that messages suggest are rounded up to a multiple of this, so that the messages do
    /// not change with every write.
    /// </summary>
    const long Step = 64 << 20;

    /// <summary>The most that a server and its fork may take together.</summary>
    public long Ceiling => Limit - FixedReserve - (Limit / ReserveDivisor);

    /// <summary>
    /// The bytes that a fork may take for copy-on-write. A server that has grown into the container's safety reserve
    /// still gets half of the free memory.
    /// </summary>
    public long Headroom => Math.Max(Math.Max(Ceiling - Resident, (Limit - Resident) / 2), 1 << 20);

    /// <summary>
    /// Whether copy-on-write during a fork can exhaust the container's free memory, so that writes may need throttling.
    /// </summary>
    public bool IsTight => Resident > Headroom;

    /// <summary>Whether a fork can complete if writes are throttled.</summary>
    public bool CanFork => Resident + (Resident / MinCopiedDivisor) <= Ceiling;

    /// <summary>The container memory limit that a fork needs to complete with throttled writes.</summary>
    public long LimitToFork => LimitFor(Resident + (Resident / MinCopiedDivisor));

    /// <summary>The container memory limit at which forks need no write throttling, even after some growth.</summary>
    public long LimitForFullSpeed => LimitFor(2 * (Resident + (Resident / MinCopiedDivisor)));

    /// <summary>Returns null if the container has no memory limit.</summary>
    public static ContainerMemory? Of(RedisInfo info, long? limit) =>
        limit > 0 ? new ContainerMemory(info.ResidentMemory, limit.Value) : null;

    /// <summary>Returns the container memory limit whose <see cref="Ceiling"/> is at least this high.</summary>
    public static long LimitFor(long ceiling) =>
        (((ceiling + FixedReserve) * ReserveDivisor / (ReserveDivisor - 1) / Step) + 1) * Step;
}
