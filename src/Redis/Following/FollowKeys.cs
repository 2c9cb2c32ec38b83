namespace Slotwise.Redis;

/// <summary>What a follower keeps in the cluster that it fills. docs/contributing/formats.md has the format.</summary>
public static class FollowKeys
{
    public const string Prefix = "slotwise-follow:";
    public const string Report = Prefix + "report";

    public static int ReportSlot { get; } = SlotHash.Of(Report);

    /// <summary>The slot's place in the source's history.</summary>
    public static string Mark(int slot) => Prefix + SlotTags.Of(slot);

    /// <summary>Fingerprints of the slot's keys that have a TTL, until the source deletes those keys.</summary>
    public static string Expiring(int slot) => Mark(slot) + ":expiring";

    /// <summary>The slot's keys that have to be read from the source again.</summary>
    public static string Owed(int slot) => Mark(slot) + ":owed";

    /// <summary>How far some slots of the same master are without a write.</summary>
    public static string Idle(int slot) => Mark(slot) + ":idle";

    /// <summary>All lasting keys that a follower may have in the slot, apart from its report.</summary>
    public static RedisArgument[] NotesOf(int slot) => [Mark(slot), Expiring(slot), Owed(slot), Idle(slot)];

    public static bool IsOwn(ReadOnlySpan<byte> key) => key.StartsWith("slotwise-follow:"u8);

    public static bool IsOwnLibrary(ReadOnlySpan<byte> code) => code.StartsWith("#!lua name=slotwise_"u8);
}
