namespace Slotwise.Data.Rdb;

/// <summary>Says what a file is that is no RDB file, and how to get one.</summary>
static class OtherFormats
{
    /// <summary>A tar archive says what it is at byte 257.</summary>
    public const int TellingBytes = 262;

    const string Replay = "run redis-server --appendonly yes --port 7777 --bind 127.0.0.1 in a copy of the folder that "
        + "holds appendonlydir or appendonly.aof (other names need --appenddirname and --appendfilename), check "
        + "redis-cli -p 7777 DBSIZE, and use the file of redis-cli -p 7777 --rdb all.rdb";

    public static TransferException AppendOnly(string what) =>
        new(Failure.BadFile, $"{what}. Slotwise cannot replay append-only files: {Replay}");

    public static TransferException Explain(ReadOnlySpan<byte> start) =>
        start is [(byte)'*', >= (byte)'1' and <= (byte)'9', ..] || start.StartsWith("#TS:"u8)
            || start.StartsWith("file "u8) ? AppendOnly("this is an append-only file or its manifest")
        : start.EndsWith("ustar"u8) || start.StartsWith("PK"u8) ? new(
            Failure.BadFile, $"this is an archive: unpack it, and use its dump.rdb. With an append-only file, {Replay}")
        : new(Failure.BadFile, $"this is no RDB file{(start.IsEmpty ? ", but empty" : "")}: name a dump.rdb, as SAVE "
            + "or redis-cli --rdb writes it");
}
