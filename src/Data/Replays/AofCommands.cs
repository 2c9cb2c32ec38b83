namespace Slotwise.Data.Replays;

/// <summary>What a replay does with each command. Names are in capitals.</summary>
static class AofCommands
{
    public enum Kind
    {
        Ordinary,
        BeginsTransaction,
        EndsTransaction,

        /// <summary>Changes no key.</summary>
        Idle,
        DefinesIndex,

        /// <summary>A server without cluster mode would ignore it.</summary>
        EmptiesSlots,
        LiftsFieldTtls,

        /// <summary>May name a producer, which a server remembers by its own clock.</summary>
        AddsToStream,

        /// <summary>Takes the server's clock unless it names a time.</summary>
        AddsSample,

        /// <summary>Only old append-only files have these. A master replicates a script's effects.</summary>
        RunsScript,

        /// <summary>Reaches the network, files or the server itself. No server logs such a command.</summary>
        Forbidden,
    }

    public static Kind KindOf(ReadOnlySpan<char> name) => name switch
    {
        "MULTI" => Kind.BeginsTransaction,
        "EXEC" => Kind.EndsTransaction,
        "PING" or "REPLCONF" or "PUBLISH" or "SPUBLISH" => Kind.Idle,
        "TRIMSLOTS" or "SFLUSH" => Kind.EmptiesSlots,
        "HPERSIST" => Kind.LiftsFieldTtls,
        "XADD" => Kind.AddsToStream,
        "TS.INCRBY" or "TS.DECRBY" => Kind.AddsSample,
        "EVAL" or "EVALSHA" or "EVAL_RO" or "EVALSHA_RO" or "FCALL" or "FCALL_RO" => Kind.RunsScript,
        "ACL" or "BACKUP" or "BGREWRITEAOF" or "BGSAVE" or "CLIENT" or "CLUSTER" or "CONFIG" or "DEBUG" or "FAILOVER"
            or "MIGRATE" or "MODULE" or "MONITOR" or "PSYNC" or "REPLICAOF" or "SAVE" or "SHUTDOWN" or "SLAVEOF"
            or "SYNC" => Kind.Forbidden,
        _ when name.Contains('.') => KindInModule(name),
        _ => Kind.Ordinary,
    };

    public static Kind KindInCluster(ReadOnlySpan<char> subcommand) => subcommand switch
    {
        "SETSLOT" or "SYNCSLOTS" => Kind.Idle,
        "FLUSHSLOT" => Kind.EmptiesSlots,
        _ => Kind.Forbidden,
    };

    public static bool Is(ReadOnlySpan<byte> word, string name) => Ascii.EqualsIgnoreCase(word, name);

    /// <summary>Whether two neighbouring words give a sample its time.</summary>
    public static bool IsTime(ReadOnlySpan<byte> option, ReadOnlySpan<byte> value) =>
        Is(option, "TIMESTAMP") && value is not [(byte)'*'];

    public static bool NamesProducer(ReadOnlySpan<byte> word) => Is(word, "IDMP") || Is(word, "IDMPAUTO");

    /// <summary>
    /// CLUSTERSET gives a module the addresses of other servers. The keys that the drop of an index deletes are
    /// replicated by themselves.
    /// </summary>
    static Kind KindInModule(ReadOnlySpan<char> name) =>
        name.Contains(".CLUSTERSET", StringComparison.Ordinal) ? Kind.Forbidden
        : !name.TrimStart('_').StartsWith("FT.") ? Kind.Ordinary
        : name.Contains("DROP", StringComparison.Ordinal) || ModuleCommands.DefinesIndex($"{name}") ? Kind.DefinesIndex
        : Kind.Ordinary;
}
