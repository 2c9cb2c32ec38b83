using System.Buffers;
using System.IO.Hashing;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>Sends pipelined RESTORE commands to one master.</summary>
sealed class KeyWriter(BulkConnection connection, RdbVersion version, int replicas, bool replaces, SentKeys sent)
    : IDisposable
{
    public const int FooterLength = 10;

    const int MaxUnreplicatedBytes = 4 << 20;

    readonly Crc64 _crc = new(RdbInput.Crc);
    readonly ArrayBufferWriter<byte> _strings = new();
    readonly List<int> _lengths = [];
    readonly bool _masterHadMarks = connection.Server.Info.BlessedKeys > 0;

    /// <summary>The key that is being sent and its temporary name; null if it is restored directly.</summary>
    (byte[] Key, string Draft)? _drafted;
    int _slot;
    long _unreplicated;

    /// <summary>The connection to the master. Call <see cref="Drain"/> before sending other commands on it.</summary>
    public BulkConnection Connection => connection;

    public bool Replaces => replaces;

    /// <summary>The number of keys that the master already had and kept.</summary>
    public long Kept { get; set; }

    /// <summary>Whether RESTORE runs in an allow-oom Lua script, so that a server over maxmemory accepts it.</summary>
    public bool IgnoresMemory { get; set; }

    /// <summary>Whether the key has a BLESS mark that the server can keep.</summary>
    public bool Blesses(KeyTimes times) => times.IsBlessed && version.HasBlessMarks;

    /// <summary>
    /// Whether the key is restored under a temporary name and renamed, in one transaction. It then never exists without
    /// its BLESS mark, a key that the master keeps gets none, and an overwritten key does not pass its mark on.
    /// </summary>
    public bool NeedsDraft(KeyTimes times) => Blesses(times) || (replaces && _masterHadMarks);

    /// <summary>Checks for the key before a large value is sent, as just receiving it may cause evictions.</summary>
    /// <returns>Whether the master has the key, and keeps it.</returns>
    public bool TryKeepExisting(byte[] key)
    {
        if (replaces)
        {
            return false;
        }

        Drain();
        connection.WriteCommand("EXISTS", key);
        connection.Flush();
        var exists = connection.ReadNumber("a large value") == 1;
        Kept += exists ? 1 : 0;
        return exists;
    }

    /// <summary>Writes the start of a RESTORE command. The caller then streams the value.</summary>
    /// <param name="length">The payload's length, without its footer of RDB version and checksum.</param>
    public void Begin(ReadOnlySpan<byte> key, KeyTimes times, long length)
    {
        var hasAccessStats = (times.Frequency ?? times.IdleSeconds) is not null;
        _drafted = NeedsDraft(times) ? (key.ToArray(), ChunkedValueWriter.NameDraft(key)) : null;
        sent.Add(key, isInTransaction: _drafted is not null);
        if (_drafted is (_, var draft))
        {
            connection.WriteCommand("MULTI");
            key = Encoding.ASCII.GetBytes(draft);
        }

        BeginRestore(arguments: 3 + (times.Expiry is null ? 0 : 1) + (replaces ? 1 : 0) + (hasAccessStats ? 2 : 0));
        connection.WriteArgument(key);
        connection.WriteArgument(times.Expiry ?? 0);
        connection.BeginArgument(length + FooterLength);
        _crc.Reset();
        _unreplicated += key.Length + length + 64;
    }

    public void Write(ReadOnlySpan<byte> payload)
    {
        _crc.Append(payload);
        connection.Write(payload);
    }

    public void End(KeyTimes times)
    {
        Span<byte> checksum = stackalloc byte[sizeof(ulong)];
        Write([(byte)version.Number, (byte)(version.Number >> 8)]);
        BinaryPrimitives.WriteUInt64LittleEndian(checksum, _crc.GetCurrentHashAsUInt64());
        connection.Write(checksum);
        connection.EndArgument();
        connection.Write(times.Expiry is null ? [] : "$6\r\nABSTTL\r\n"u8);
        connection.Write(replaces ? "$7\r\nREPLACE\r\n"u8 : []);
        if ((times.Frequency ?? times.IdleSeconds) is { } accessStat)
        {
            connection.WriteArgument(times.Frequency is null ? "IDLETIME"u8 : "FREQ"u8);
            connection.WriteArgument(accessStat);
        }

        if (_drafted is var (key, draft))
        {
            connection.WriteCommand(Blesses(times) ? BlessMarks.Change(draft, isBlessed: true) : ["PING"]);
            connection.WriteCommand(replaces ? "RENAME" : "RENAMENX", draft, key);
            connection.WriteCommand("UNLINK", draft);
            connection.WriteCommand("EXEC");
        }

        CountCommand();
    }

    /// <summary>
    /// Overwrites a key with a short string, which is far cheaper for a server than RESTORE. Consecutive keys of one
    /// slot are batched into one MSET, so call <see cref="FlushStrings"/> after the last.
    /// </summary>
    public void Set(int slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long? expiry)
    {
        if (expiry is { } at)
        {
            sent.Add(key);
            connection.BeginCommand(5);
            connection.WriteArgument("SET"u8);
            connection.WriteArgument(key);
            connection.WriteArgument(value);
            connection.WriteArgument("PXAT"u8);
            connection.WriteArgument(at);
            _unreplicated += key.Length + value.Length + 64;
            CountCommand();
            return;
        }

        if (slot != _slot || _strings.WrittenCount > 8 << 10)
        {
            FlushStrings();
        }

        _slot = slot;
        _strings.Write(key);
        _strings.Write(value);
        _lengths.AddRange(key.Length, value.Length);
    }

    public void FlushStrings()
    {
        if (_lengths.Count == 0)
        {
            return;
        }

        var left = _strings.WrittenSpan;
        _unreplicated += left.Length + (16 * _lengths.Count);
        sent.Add(left[.._lengths[0]]);
        connection.BeginCommand(1 + _lengths.Count);
        connection.WriteArgument("MSET"u8);
        foreach (var length in _lengths)
        {
            connection.WriteArgument(left[..length]);
            left = left[length..];
        }

        _strings.ResetWrittenCount();
        _lengths.Clear();
        CountCommand();
    }

    /// <summary>
    /// Throttles with WAIT, because a master buffers unreplicated data outside of maxmemory. A dead replica only slows
    /// the writer down.
    /// </summary>
    public void AwaitReplicas(long bytes)
    {
        if (replicas > 0 && (_unreplicated += bytes) > MaxUnreplicatedBytes)
        {
            connection.WriteCommand("WAIT", replicas, 2000);
            Drain();
            connection.ReadNumber("WAIT");
            _unreplicated = 0;
        }
    }

    public void Ping()
    {
        connection.WriteCommand("PING");
        sent.Add([]);
        Drain(until: sent.Capacity - 1);
    }

    public void Drain(int until = 0)
    {
        for (connection.Flush(); sent.Count > until; sent.RemoveFirst())
        {
            if (sent.IsFirstInTransaction)
            {
                ReadTransaction();
            }
            else if (connection.ReadReply() is { Type: not RespType.SimpleString, Text: var error })
            {
                Kept += error.StartsWith("BUSYKEY"u8) ? 1 : throw Refusal(Encoding.UTF8.GetString(error));
            }
        }
    }

    public void Dispose() => connection.Dispose();

    /// <summary>Reads the replies to MULTI, to the four commands that write and rename a draft, and to EXEC.</summary>
    void ReadTransaction()
    {
        const int LinesBeforeUnlink = 9;
        for (var line = 0; line < LinesBeforeUnlink; line++)
        {
            // There is no draft if the key has already expired.
            if (connection.ReadReply() is { Type: RespType.Error, Text: var error } && !error.EndsWith("no such key"u8))
            {
                throw Refusal(Encoding.UTF8.GetString(error));
            }
        }

        Kept += connection.ReadNumber("a key") ?? 0;
    }

    /// <summary>Creates the error, naming the key only for ERR. Others, such as OOM, are not caused by a key.</summary>
    TransferException Refusal(string error) => connection.Server.Refusal(
        error.StartsWith("ERR", StringComparison.Ordinal) ? sent.DescribeFirst() : "a key", error);

    void BeginRestore(int arguments)
    {
        if (IgnoresMemory)
        {
            connection.BeginCommand(3 + arguments);
            connection.WriteArgument("EVAL"u8);
            connection.WriteArgument("#!lua flags=allow-oom\nreturn redis.pcall('RESTORE', KEYS[1], unpack(ARGV))"u8);
            connection.WriteArgument("1"u8);
        }
        else
        {
            connection.BeginCommand(1 + arguments);
            connection.WriteArgument("RESTORE"u8);
        }
    }

    void CountCommand()
    {
        if (sent.Count == sent.Capacity)
        {
            Drain(until: sent.Capacity * 3 / 4);
        }

        AwaitReplicas(bytes: 0);
    }
}
