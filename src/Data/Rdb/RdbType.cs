namespace Slotwise.Data.Rdb;

/// <summary>How a value is encoded. The low byte is the type's number in a file.</summary>
enum RdbType
{
    String = 0,
    List = 1,
    Set = 2,
    SortedSetWithTextScores = 3,
    Hash = 4,
    SortedSet = 5,
    Module = 7,
    HashZipmap = 9,
    ListZiplist = 10,
    SetOfIntegers = 11,
    SortedSetZiplist = 12,
    HashZiplist = 13,
    ListOfZiplists = 14,
    Stream1 = 15,
    HashListpack = 16,
    SortedSetListpack = 17,
    ListOfListpacks = 18,
    Stream2 = 19,
    SetListpack = 20,
    Stream3 = 21,

    /// <summary>This and the next type, from Redis 7.4 release candidates, lack the earliest expiry.</summary>
    EarlyHashWithTtls = 22,
    EarlyHashListpackWithTtls = 23,
    HashWithTtls = 24,
    HashListpackWithTtls = 25,
    Stream4 = 26,
    Stream5 = 27,
    Array = 28,

    /// <summary>
    /// The first of four types for Redis 8.10 hashes that share their field names through a template. RESTORE rejects
    /// the two types that refer to a template by number.
    /// </summary>
    TemplateListpack = 29,
    TemplateListpackByNumber = 30,
    TemplateArray = 31,
    TemplateArrayByNumber = 32,

    /// <summary>A compressed bitmap. This and the next two types are from Redis 8.12.</summary>
    Bitmap = 33,
    SetListpackWithTtls = 34,
    SetWithTtls = 35,

    /// <summary>From 22 on, type numbers have different meanings in Valkey and in Redis.</summary>
    ValkeyHashWithTtls = 256 + 22,
    ValkeyPathHash = 256 + 23,
}

/// <summary>The RDB format version of a file, or the one that a server writes.</summary>
readonly record struct RdbVersion(int Number)
{
    public const int HeaderLength = 9;

    /// <summary>Whether this is Valkey 9's numbering, from 80. Earlier Valkey uses 11, like Redis 7.2.</summary>
    public bool IsValkey => Number >= 80;

    public bool HasTemplates => Supports(RdbType.TemplateArray);

    /// <summary>Whether keys can have a BLESS mark, which protects them from eviction.</summary>
    public bool HasBlessMarks => Supports(RdbType.Bitmap);

    /// <summary>The form of listpacks that the server needs. It varies among the servers of one RDB version.</summary>
    public BackLengthForm BackLengthForm { get; init; }

    /// <summary>Returns the format that all of these servers accept.</summary>
    /// <param name="servers">Each server's INFO and a dump payload, which ends with its version and a checksum.</param>
    public static RdbVersion AcceptedBy(params IReadOnlyList<(RedisInfo Info, byte[] Payload)> servers)
    {
        var forms = servers
            .Select(one => BackLengths.FormOf(one.Info.IsValkey, one.Info.ValkeyVersion ?? one.Info.RedisVersion))
            .Distinct()
            .ToList();
        return new(servers.Min(one => BinaryPrimitives.ReadUInt16LittleEndian(one.Payload.AsSpan(^10))))
        {
            BackLengthForm = forms is [var form] ? form : BackLengthForm.Mixed,
        };
    }

    /// <summary>Parses an RDB header. Returns null if the bytes do not start with one.</summary>
    public static RdbVersion? Of(ReadOnlySpan<byte> start)
    {
        var header = start[..Math.Min(start.Length, HeaderLength)];
        var digits = header.StartsWith("REDIS"u8) ? header[5..] : header.StartsWith("VALKEY"u8) ? header[6..] : [];
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new RdbVersion(number)
            : null;
    }

    /// <summary>Maps a type byte to its type. Returns null for a type that this reader does not know.</summary>
    public RdbType? TypeOf(byte code) =>
        (RdbType)(IsValkey && code >= 22 ? 256 + code : code) is var type && Enum.IsDefined(type) ? type : null;

    /// <summary>Returns the closest type that a server of this version supports, or null if there is none.</summary>
    public RdbType? NearestSupported(RdbType type) => Supports(type) ? type : type switch
    {
        // A listpack keeps its type when its last member TTL is removed. The conversion refuses one that has a TTL.
        RdbType.SetListpack or RdbType.SetListpackWithTtls => RdbType.Set,
        RdbType.Stream5 => NearestSupported(RdbType.Stream4),
        RdbType.Stream4 => NearestSupported(RdbType.Stream3),
        RdbType.Stream3 => RdbType.Stream2,
        >= RdbType.EarlyHashWithTtls and <= RdbType.HashListpackWithTtls when IsValkey => RdbType.ValkeyHashWithTtls,
        RdbType.ValkeyHashWithTtls when Supports(RdbType.HashWithTtls) => RdbType.HashWithTtls,
        RdbType.TemplateListpackByNumber => NearestSupported(RdbType.TemplateListpack),
        RdbType.TemplateArrayByNumber => NearestSupported(RdbType.TemplateArray),
        RdbType.TemplateListpack or RdbType.TemplateArray => RdbType.Hash,
        _ => null,
    };

    bool Supports(RdbType type) => type switch
    {
        <= RdbType.Stream2 => true,
        <= RdbType.Stream3 => Number >= 11,
        RdbType.ValkeyHashWithTtls => IsValkey,
        RdbType.ValkeyPathHash => Number >= 81,
        _ when IsValkey => false,
        <= RdbType.HashListpackWithTtls => Number >= 12,
        RdbType.Stream4 => Number >= 13,
        <= RdbType.Array => Number >= 14,
        RdbType.TemplateListpack or RdbType.TemplateArray => Number >= 15,
        >= RdbType.Bitmap and <= RdbType.SetWithTtls => Number >= 17,
        _ => false,
    };
}
