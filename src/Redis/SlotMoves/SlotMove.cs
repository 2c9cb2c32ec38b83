namespace Slotwise.Redis.SlotMoves;

public sealed record SlotMove
{
    /// <summary>The key size in bytes that may block both servers for one second.</summary>
    public const long BytesPerStallSecond = 25 << 20;

    /// <summary>The longest that one key may block a server.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(30);

    public required SlotMoveSide Source { get; init; }

    public required SlotMoveSide Target { get; init; }

    /// <summary>The slots to migrate. Those that have already moved are skipped.</summary>
    public required SlotSet Slots { get; init; }

    /// <summary>The source's credentials for the target (MIGRATE AUTH2); null for none.</summary>
    public RedisCredentials? Credentials { get; init; }

    /// <summary>The time budget of a call, after which no new work starts.</summary>
    public TimeSpan TimeBudget { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long one key may block. To exceed a quarter of cluster-node-timeout, raise that first.</summary>
    public required TimeSpan MaxStall { get; init; }

    /// <summary>
    /// How many sources may be sending to the target. With several, each uses only its share of the free memory and
    /// sends no large key, because the other transfers would time out behind that key.
    /// </summary>
    public int Senders { get; init; } = 1;

    /// <summary>Whether the target may evict keys to free memory, which loses them.</summary>
    public bool AllowEviction { get; init; }

    /// <summary>The interrupted transfers of earlier calls for the source's shard.</summary>
    public InterruptedTransfers Interrupted { get; init; } = new();
}

/// <summary>The source or target of a migration. Its node ID has been verified on the session.</summary>
public sealed record SlotMoveSide(IRedisSession Session, NodeId Id);

/// <summary>Migrates slots between masters. It reads the progress of earlier calls from the servers.</summary>
public interface ISlotMover
{
    /// <summary>Can be repeated or abandoned at any time; the next call resumes.</summary>
    Task<SlotMoveResult> MoveAsync(SlotMove move, CancellationToken cancellationToken);
}
