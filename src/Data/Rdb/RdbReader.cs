namespace Slotwise.Data.Rdb;

/// <summary>Iterates over an RDB file's keys. The caller must read or skip each value in <see cref="Input"/>.</summary>
sealed class RdbReader : IDisposable
{
    /// <summary>The length of the EOF marker that <c>redis-cli --rdb -</c> leaves after the file.</summary>
    const int EofMarkLength = 40;

    readonly MemoryStream _key = new();
    readonly RdbVersion _version;
    RdbOrigin _origin;

    public RdbReader(Stream stream)
        : this(new RdbInput(stream))
    {
    }

    public RdbReader(RdbInput input)
    {
        Input = input;
        _version = RdbVersion.Of(input.TakeUpTo(RdbVersion.HeaderLength))
            ?? throw TransferException.Damaged("is no RDB file");
    }

    public enum Opcode : byte
    {
        Blessed = 241,
        HashTemplate = 242,
        ValkeySlotImport = 243,
        SlotSizes = 244,
        Function = 245,
        ModuleData = 247,
        IdleTime = 248,
        Frequency = 249,
        Property = 250,
        TableSizes = 251,
        ExpiryInMilliseconds = 252,
        ExpiryInSeconds = 253,
        Database = 254,
        End = 255,
    }

    public RdbInput Input { get; }

    /// <summary>The one-based index of the current key in the file.</summary>
    public long Number { get; private set; }

    public ReadOnlySpan<byte> Key => _key.Written();

    public RdbType Type { get; private set; }

    public RdbValue Value => new(Input, Type);

    public KeyTimes Times { get; private set; }

    public ulong Database { get; private set; }

    /// <summary>The server's memory usage when it wrote the file. Null in old files.</summary>
    public long? UsedMemory { get; private set; }

    /// <summary>The database that the replication stream has selected after this file.</summary>
    public int StreamDatabase { get; private set; }

    /// <summary>Called with the source code of each function library.</summary>
    public Action<byte[]>? OnFunction { get; set; }

    /// <summary>Called with the ID of each module that has saved non-key data.</summary>
    public Action<ulong>? OnModuleData { get; set; }

    /// <summary>Called after each record that does not belong to a key.</summary>
    public Action? OnKeylessRecord { get; set; }

    /// <summary>The computed checksum, which identifies this file. Set once all keys are read.</summary>
    public ulong Checksum { get; private set; }

    /// <summary>Advances to the next key. At the end of the file, verifies the checksum and returns false.</summary>
    public bool NextKey()
    {
        Times = default;
        var code = Input.ReadByte();
        while (TryReadOpcode((Opcode)code))
        {
            if (Times == default)
            {
                OnKeylessRecord?.Invoke();
            }

            code = Input.ReadByte();
        }

        if ((Opcode)code == Opcode.End)
        {
            ReadEnd();
            return false;
        }

        Type = _version.TypeOf(code) ?? throw Input.Unsupported($"type {code} of RDB version {_version.Number}");
        Input.ReadString(_key);
        Input.Sizes = default;
        Number++;
        return true;
    }

    /// <summary>Reads only the leading aux fields, in any RDB version. No key can be read afterwards.</summary>
    public RdbOrigin ReadOrigin()
    {
        while ((Opcode)Input.ReadByte() == Opcode.Property)
        {
            ReadProperty();
        }

        return _origin;
    }

    public void SkipValue() => RdbValues.Skip(Input, Type);

    public void Dispose() => _key.Dispose();

    bool TryReadOpcode(Opcode code)
    {
        switch (code)
        {
            case Opcode.Database:
                Database = Input.ReadNumber();
                break;
            case Opcode.ExpiryInSeconds:
                Times = Times with { Expiry = Listpack.ReadSigned(Input.Take(4)) * 1000 };
                break;
            case Opcode.ExpiryInMilliseconds:
                Times = Times with { Expiry = Input.ReadInt64() };
                break;
            case Opcode.Frequency:
                Times = Times with { Frequency = Input.ReadByte() };
                break;
            case Opcode.IdleTime:
                Times = Times with { IdleSeconds = (long)Input.ReadNumber() };
                break;
            case Opcode.Blessed when _version.HasBlessMarks:
                Times = Times with { IsBlessed = true };
                break;
            case Opcode.TableSizes or Opcode.SlotSizes:
                Input.SkipNumbers(code == Opcode.TableSizes ? 2 : 3);
                break;
            case Opcode.Property:
                ReadProperty();
                break;
            case Opcode.Function:
                var source = Input.ReadString(_key);
                OnFunction?.Invoke(source.ToArray());
                break;
            case Opcode.ModuleData:
                var module = RdbValues.SkipModule(Input);
                OnModuleData?.Invoke(module);
                break;
            case Opcode.HashTemplate when _version.HasTemplates:
                Input.Templates.ReadDefinition();
                break;
            case Opcode.ValkeySlotImport when _version.IsValkey:
                Input.SkipString();
                for (var ranges = Input.ReadNumber(); ranges > 0; ranges--)
                {
                    Input.SkipNumbers(2);
                }

                break;
            default:
                return false;
        }

        return true;
    }

    void ReadProperty()
    {
        var name = Encoding.ASCII.GetString(Input.ReadString(_key));
        var value = Input.ReadString(_key);
        var isNumber = long.TryParse(value, out var number);
        UsedMemory = isNumber && name == "used-mem" ? number : UsedMemory;
        StreamDatabase = name == "repl-stream-db" ? (int)number : StreamDatabase;
        _origin = name switch
        {
            "aof-base" => _origin with { IsAofBase = number == 1 },
            "aof-preamble" => _origin with { IsAofPreamble = number == 1 },
            "ctime" when number is > 0 and < uint.MaxValue =>
                _origin with { SavedAt = DateTimeOffset.FromUnixTimeSeconds(number) },
            "redis-ver" or "valkey-ver" => _origin with
            {
                BackLengthForm = BackLengths.FormOf(name == "valkey-ver", Encoding.ASCII.GetString(value)),
            },
            "repl-id" => _origin with { ReplicationId = Encoding.ASCII.GetString(value) },
            "repl-offset" => _origin with { Offset = number },
            _ => _origin,
        };
    }

    void ReadEnd()
    {
        Checksum = Input.ChecksumSoFar();
        if (_version.Number >= 5)
        {
            Input.ReadChecksum();
        }

        if (!Input.IsAppendOnly
            && Input.TakeUpTo(EofMarkLength + 1) is not ([] or ({ Length: EofMarkLength } and [not (byte)'*', ..])))
        {
            throw new TransferException(
                Failure.BadFile,
                "more data follow the end of the RDB: if this is an append-only file, let its name end in .aof");
        }
    }
}

/// <param name="IsAofPreamble">Set by servers before 7.0, whose AOF commands follow in the same file.</param>
/// <param name="ReplicationId">The ID that a master shares with its replicas, or null without replicas.</param>
readonly record struct RdbOrigin(
    bool IsAofBase, bool IsAofPreamble, string? ReplicationId, long Offset, DateTimeOffset? SavedAt)
{
    /// <summary>The form of listpacks that the server which wrote the file needs.</summary>
    public BackLengthForm BackLengthForm { get; init; }
}

/// <summary>A value that has not been read yet, at the input's current position.</summary>
readonly record struct RdbValue(RdbInput Input, RdbType Type)
{
    public bool IsStream =>
        Type is RdbType.Stream1 or RdbType.Stream2 or RdbType.Stream3 or RdbType.Stream4 or RdbType.Stream5;

    /// <summary>Whether it is a hash whose fields, or a set whose members, may have TTLs.</summary>
    public bool HasFieldTtls =>
        Type is (>= RdbType.EarlyHashWithTtls and <= RdbType.HashListpackWithTtls) or RdbType.ValkeyHashWithTtls
            or RdbType.SetListpackWithTtls or RdbType.SetWithTtls;
}

/// <summary>
/// What decides when a server removes a key: its expiry in Unix milliseconds, its LRU idle time or LFU frequency, and
/// whether BLESS protects it from eviction.
/// </summary>
readonly record struct KeyTimes(long? Expiry, long? IdleSeconds = null, long? Frequency = null, bool IsBlessed = false);
