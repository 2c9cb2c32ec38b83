namespace Slotwise.Redis;

/// <summary>The keys in which a follower stores its state in the standby. See docs/contributing/formats.md.</summary>
public static class FollowKeys
{
    public const string Prefix = "slotwise-follow:";
    public const string Report = Prefix + "report";

    public static int ReportSlot { get; } = SlotHash.Of(Report);

    /// <summary>The key that stores how far the slot has applied the source's replication stream.</summary>
    public static string Mark(int slot) => Prefix + SlotTags.Of(slot);

    /// <summary>
    /// The key that stores fingerprints of the slot's keys with a TTL, until the source deletes those keys. They tell a
    /// key that has expired in the standby from a new one.
    /// </summary>
    public static string Expiring(int slot) => Mark(slot) + ":expiring";

    /// <summary>The key that lists the slot's keys that the follower must fetch from the source again.</summary>
    public static string PendingRereads(int slot) => Mark(slot) + ":owed";

    /// <summary>
    /// The key that stores the source's replication offset up to which the idle slots of this slot's master had no
    /// write. It spares updating each slot's own position.
    /// </summary>
    public static string Idle(int slot) => Mark(slot) + ":idle";

    /// <summary>
    /// The names of the persistent bookkeeping keys that the follower pod may have in one slot of the standby, such as
    /// its replication position. The key with its status report is not included.
    /// </summary>
    public static RedisArgument[] StateKeysOf(int slot) =>
        [Mark(slot), Expiring(slot), PendingRereads(slot), Idle(slot)];

    public static bool IsOwn(ReadOnlySpan<byte> key) => key.StartsWith("slotwise-follow:"u8);

    public static bool IsOwnLibrary(ReadOnlySpan<byte> code) => code.StartsWith("#!lua name=slotwise_"u8);
}
