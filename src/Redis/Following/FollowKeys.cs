namespace Slotwise.Redis;

/// <summary>The keys in which a follower stores its state in the standby. See docs/contributing/formats.md.</summary>
public static class FollowKeys
{
    public const string Prefix = "slotwise-follow:";
    public const string Report = Prefix + "report";

    public static int ReportSlot { get; } = SlotHash.Of(Report);

    /// <summary>The key with the slot's position in the source's replication stream.</summary>
    public static string Mark(int slot) => Prefix + SlotTags.Of(slot);

    /// <summary>Fingerprints of the slot's keys that have a TTL, until the source deletes those keys.</summary>
    public static string Expiring(int slot) => Mark(slot) + ":expiring";

    /// <summary>The key that lists the slot's keys that must be re-read from the source.</summary>
    public static string PendingRereads(int slot) => Mark(slot) + ":owed";

    /// <summary>The checkpoint key: idle slots of the same master had no write up to its offset.</summary>
    public static string Idle(int slot) => Mark(slot) + ":idle";

    /// <summary>All persistent keys that a follower may have in the slot, except its report.</summary>
    public static RedisArgument[] StateKeysOf(int slot) =>
        [Mark(slot), Expiring(slot), PendingRereads(slot), Idle(slot)];

    public static bool IsOwn(ReadOnlySpan<byte> key) => key.StartsWith("slotwise-follow:"u8);

    public static bool IsOwnLibrary(ReadOnlySpan<byte> code) => code.StartsWith("#!lua name=slotwise_"u8);
}
