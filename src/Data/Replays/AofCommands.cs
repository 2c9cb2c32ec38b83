namespace Slotwise.Data.Replays;

/// <summary>Classifies commands by how a replay must handle them. Names must be uppercase.</summary>
static class AofCommands
{
    public enum Kind
    {
        Ordinary,
        BeginsTransaction,
        EndsTransaction,

        /// <summary>A command that changes no key, so a replay does not need it.</summary>
        NoOp,
        DefinesIndex,

        /// <summary>Deletes the keys of slots. A server without cluster mode would ignore it.</summary>
        EmptiesSlots,
        RemovesFieldTtls,

        /// <summary>XADD, which may name a producer. A server deduplicates those entries by its own clock.</summary>
        AddsToStream,

        /// <summary>Adds a time series sample at the server's current time, unless it specifies a timestamp.</summary>
        AddsSample,

        /// <summary>Runs a script. Only old AOFs have these, because masters now replicate the effects.</summary>
        RunsScript,

        /// <summary>Accesses the network, files or the server's own state. No server writes it to an AOF.</summary>
        Forbidden,
    }

    public static Kind KindOf(ReadOnlySpan<char> name) => name switch
    {
        "MULTI" => Kind.BeginsTransaction,
        "EXEC" => Kind.EndsTransaction,
        "PING" or "REPLCONF" or "PUBLISH" or "SPUBLISH" => Kind.NoOp,
        "TRIMSLOTS" or "SFLUSH" => Kind.EmptiesSlots,
        "HPERSIST" => Kind.RemovesFieldTtls,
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
        "SETSLOT" or "SYNCSLOTS" => Kind.NoOp,
        "FLUSHSLOT" => Kind.EmptiesSlots,
        _ => Kind.Forbidden,
    };

    public static bool Is(ReadOnlySpan<byte> word, string name) => Ascii.EqualsIgnoreCase(word, name);

    /// <summary>Whether two adjacent arguments specify an explicit timestamp for a sample.</summary>
    public static bool IsTime(ReadOnlySpan<byte> option, ReadOnlySpan<byte> value) =>
        Is(option, "TIMESTAMP") && value is not [(byte)'*'];

    public static bool NamesProducer(ReadOnlySpan<byte> word) => Is(word, "IDMP") || Is(word, "IDMPAUTO");

    /// <summary>
    /// Classifies a module command. CLUSTERSET is forbidden because it gives a module the addresses of other servers.
    /// Dropping an index can be skipped, because the keys that it deletes are replicated separately.
    /// </summary>
    static Kind KindInModule(ReadOnlySpan<char> name) =>
        name.Contains(".CLUSTERSET", StringComparison.Ordinal) ? Kind.Forbidden
        : !name.TrimStart('_').StartsWith("FT.") ? Kind.Ordinary
        : name.Contains("DROP", StringComparison.Ordinal) || ModuleCommands.DefinesIndex($"{name}") ? Kind.DefinesIndex
        : Kind.Ordinary;
}
