namespace Slotwise.Redis.SlotMoves;

public sealed record SlotMove
{
    /// <summary>The bytes of a key for which both servers may stand still for a second.</summary>
    public const long StallingKey = 25 << 20;

    /// <summary>The longest that a server may stand still for one key; 30 s.</summary>
    public static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(30);

    public required SlotMoveEnd Source { get; init; }

    public required SlotMoveEnd Target { get; init; }

    /// <summary>The mover leaves out those that have moved already.</summary>
    public required SlotSet Slots { get; init; }

    /// <summary>For the source at the target (MIGRATE AUTH2); null for none.</summary>
    public RedisCredentials? Credentials { get; init; }

    /// <summary>After this time nothing new is begun.</summary>
    public TimeSpan Slice { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>For one key. To allow more than a quarter of cluster-node-timeout, raise that first.</summary>
    public required TimeSpan MaxStall { get; init; }

    /// <summary>
    /// How many sources may be sending to the target. Each of several takes only its part of the room, and no large
    /// key: the transfers of the others would time out behind that key.
    /// </summary>
    public int Senders { get; init; } = 1;

    /// <summary>The target may evict keys to make room, which loses them.</summary>
    public bool AllowEviction { get; init; }

    /// <summary>What earlier calls for the source's shard have left.</summary>
    public BrokenTransfers Broken { get; init; } = new();
}

/// <summary>The server has proved on the session that it has this id.</summary>
public sealed record SlotMoveEnd(IRedisSession Session, NodeId Id);

/// <summary>Moves slots between masters. The servers tell what earlier calls have done.</summary>
public interface ISlotMover
{
    /// <summary>May be repeated or abandoned at any time; the next call goes on from there.</summary>
    Task<SlotMoveResult> MoveAsync(SlotMove move, CancellationToken cancellationToken);
}
