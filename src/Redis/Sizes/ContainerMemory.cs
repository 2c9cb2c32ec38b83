namespace Slotwise.Redis.Sizes;

/// <summary>
/// The free memory of a server's container, which the kernel kills at its limit (law 22). A fork shares the server's
/// pages, and each page that is written meanwhile is copied. So a fork takes between nothing and the whole resident
/// memory. <see cref="MemoryUse"/> says what the resident memory consists of.
/// </summary>
/// <param name="Resident">What the server takes without a fork, in bytes.</param>
/// <param name="Limit">The memory limit of its container, in bytes.</param>
public readonly record struct ContainerMemory(long Resident, long Limit)
{
    /// <summary>For the probes and the sockets. start.sh keeps the same reserve.</summary>
    const long FixedReserve = 8 << 20;

    /// <summary>One part in so many of the limit is for the kernel's page tables and a pause that comes late.</summary>
    const int ReservedPart = 50;

    /// <summary>Even the slowest writes copy one page in so many while a fork runs.</summary>
    const int LeastCopiedPart = 32;

    /// <summary>Limits are named in such steps, so that a message does not change with every write.</summary>
    const long Step = 64 << 20;

    /// <summary>The most that a server and its fork may take together.</summary>
    public long Ceiling => Limit - FixedReserve - (Limit / ReservedPart);

    /// <summary>What a fork may take. A server that has eaten into the reserve gets half of what is left.</summary>
    public long Room => Math.Max(Math.Max(Ceiling - Resident, (Limit - Resident) / 2), 1 << 20);

    /// <summary>Whether writes can exhaust the room, so that they may have to be slowed during a fork.</summary>
    public bool IsTight => Resident > Room;

    /// <summary>Whether a fork can end if writes are slowed.</summary>
    public bool CanFork => Resident + (Resident / LeastCopiedPart) <= Ceiling;

    /// <summary>The limit with which <see cref="CanFork"/> holds.</summary>
    public long LimitToFork => LimitFor(Resident + (Resident / LeastCopiedPart));

    /// <summary>The limit with which the server is not <see cref="IsTight"/>, even if it grows a little.</summary>
    public long LimitForFullSpeed => LimitFor(2 * (Resident + (Resident / LeastCopiedPart)));

    /// <summary>Null for a server without a limit.</summary>
    public static ContainerMemory? Of(RedisInfo info, long? limit) =>
        limit > 0 ? new ContainerMemory(info.ResidentMemory, limit.Value) : null;

    static long LimitFor(long ceiling) =>
        (((ceiling + FixedReserve) * ReservedPart / (ReservedPart - 1) / Step) + 1) * Step;
}
