using System.IO.Hashing;
using System.Runtime.InteropServices;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Comparing;

/// <summary>
/// Computes a hash of a value that does not depend on the server's encoding or element order. It is the sum of the
/// elements' hashes, so the value is never buffered.
/// </summary>
/// <param name="expiryCutoff">Fields and members that expire earlier are skipped: one side may lack them.</param>
sealed class ValueDigest(RdbInput input, long expiryCutoff)
{
    const int IdLength = 16;

    readonly XxHash128 _element = new();
    UInt128 _sum;
    long _index;

    public (string Type, UInt128 Hash) Read(RdbType type)
    {
        var (name, read) = Choose(type);
        read();
        return (name, _sum);
    }

    static long Number(ReadOnlyMemory<byte> text) => long.Parse(text.Span, CultureInfo.InvariantCulture);

    static long Score(ReadOnlyMemory<byte> text) => BitConverter.DoubleToInt64Bits(0.0 + (
        text.Span.EndsWith("inf"u8) ? (text.Span[0] == '-' ? -1 : 1) * double.PositiveInfinity
        : double.Parse(text.Span, CultureInfo.InvariantCulture)));

    static long Hash(ReadOnlyMemory<byte> text) => (long)XxHash3.HashToUInt64(text.Span);

    (string, Action) Choose(RdbType type) => type switch
    {
        RdbType.String => ("string", ReadString),
        RdbType.ListOfZiplists or RdbType.ListOfListpacks => ("list", () => Repeat(() => ReadListNode(type))),
        RdbType.Set => ("set", () => Repeat(() => Add(NextHash()))),
        RdbType.SetListpack => ("set", () => ReadCompact(type, 1, one => Add(Hash(one[0])))),
        RdbType.SetWithTtls or RdbType.SetListpackWithTtls => ("set", () => ReadSetWithTtls(type)),
        RdbType.Bitmap => ("bitmap", ReadBitmap),
        RdbType.SetOfIntegers => ("set", ReadIntegers),
        RdbType.SortedSet => ("zset", () => Repeat(() => Add(NextHash(), NextScore()))),
        RdbType.SortedSetZiplist or RdbType.SortedSetListpack =>
            ("zset", () => ReadCompact(type, 2, pair => Add(Hash(pair[0]), Score(pair[1])))),
        RdbType.Hash => ("hash", () => Repeat(() => AddField(NextHash(), NextHash(), 0))),
        RdbType.HashZiplist or RdbType.HashListpack =>
            ("hash", () => ReadCompact(type, 2, pair => AddField(Hash(pair[0]), Hash(pair[1]), 0))),
        RdbType.ValkeyHashWithTtls => ("hash", () => Repeat(() => AddField(NextHash(), NextHash(), input.ReadInt64()))),
        RdbType.HashWithTtls or RdbType.HashListpackWithTtls => ("hash", () => ReadHashWithTtls(type)),
        RdbType.Stream1 or RdbType.Stream2 or RdbType.Stream3 or RdbType.Stream4 or RdbType.Stream5 =>
            ("stream", () => ReadStream(type)),
        >= RdbType.TemplateListpack and <= RdbType.TemplateArrayByNumber => ("hash", () => ReadTemplateHash(type)),
        RdbType.ValkeyPathHash => ("pathhash", () => Repeat(ReadPath)),
        _ => ($"{type}".ToLowerInvariant(), () => ReadBytes(type)),
    };

    void ReadString()
    {
        const int HllHeaderLength = 16;
        var isFirst = true;
        using var pieces = new ChunkWriter(4096, piece =>
        {
            // Skip a HyperLogLog's header, because even the read command PFCOUNT caches its result there.
            var skipped =
                isFirst && piece.Count >= HllHeaderLength && piece.AsSpan().StartsWith("HYLL"u8) ? HllHeaderLength : 0;
            _element.Append(piece.AsSpan(skipped));
            isFirst = false;
        });
        input.CopyString(pieces, ulong.MaxValue);
        pieces.EndChunk();
        Add();
    }

    void ReadListNode(RdbType type)
    {
        const int Plain = 1;
        if (type == RdbType.ListOfListpacks && input.ReadNumber() == Plain)
        {
            Add(_index++, NextHash());
        }
        else
        {
            ReadCompact(type, 1, one => Add(_index++, Hash(one[0])));
        }
    }

    void ReadIntegers()
    {
        var set = Next();
        foreach (var number in set.Skip(8).Chunk(set[0]))
        {
            Add(Hash(Listpack.TextOf(Listpack.ReadSigned(number))));
        }
    }

    void ReadHashWithTtls(RdbType type)
    {
        var earliest = input.ReadInt64();
        if (type == RdbType.HashListpackWithTtls)
        {
            ReadCompact(type, 3, field => AddField(Hash(field[0]), Hash(field[1]), Number(field[2])));
            return;
        }

        Repeat(() =>
        {
            var distance = (long)input.ReadNumber();
            AddField(NextHash(), NextHash(), distance == 0 ? 0 : earliest + distance - 1);
        });
    }

    void ReadSetWithTtls(RdbType type)
    {
        var earliest = input.ReadInt64();
        if (type == RdbType.SetListpackWithTtls)
        {
            ReadCompact(type, 2, member => AddMember(Hash(member[0]), Number(member[1])));
            return;
        }

        Repeat(() =>
        {
            var distance = (long)input.ReadNumber();
            AddMember(NextHash(), distance == 0 ? 0 : earliest + distance - 1);
        });
    }

    /// <summary>Hashes the set bits, and the length in bytes, which includes trailing zeros.</summary>
    void ReadBitmap()
    {
        Add(NextNumber());
        using var bitmap = input.ReadLongString();
        RoaringBitmaps.HashChunks(bitmap, (number, hash) => Add(number, hash));
    }

    void ReadTemplateHash(RdbType type)
    {
        foreach (var (name, value) in input.Templates.ReadFields(type))
        {
            AddField(Hash(name), value is { } packed ? Hash(packed) : NextHash(), 0);
        }
    }

    void ReadPath()
    {
        var path = NextHash();
        Repeat(() => Add(path, NextHash(), NextHash()));
    }

    /// <summary>Hashes entries, groups and pending entries. Times and counters differ even on a replica.</summary>
    void ReadStream(RdbType type)
    {
        Repeat(() => ReadStreamNode(Next(), new Queue<ReadOnlyMemory<byte>>(Listpack.Entries(Next()))));
        Add(NextNumber(), NextNumber(), NextNumber());
        input.SkipNumbers(type == RdbType.Stream1 ? 0 : 5);
        Repeat(() =>
        {
            var group = NextHash();
            Add(group, NextNumber(), NextNumber());
            input.SkipNumbers(type == RdbType.Stream1 ? 0 : 1);
            Repeat(() =>
            {
                input.Take(IdLength + sizeof(long));
                input.SkipNumbers(1);
            });
            Repeat(() =>
            {
                var consumer = NextHash();
                input.Take(type >= RdbType.Stream3 ? 16 : 8);
                Repeat(() => Add(group, consumer, input.ReadInt64(), input.ReadInt64()));
            });
            if (type == RdbType.Stream5)
            {
                Repeat(() => Add(group, input.ReadInt64(), input.ReadInt64()));
            }
        });
    }

    /// <summary>
    /// Hashes a listpack node. It starts with the shared fields, and its IDs are relative to its own.
    /// </summary>
    void ReadStreamNode(byte[] id, Queue<ReadOnlyMemory<byte>> items)
    {
        const int Deleted = 1;
        const int SharesFields = 2;
        var entries = Take() + Take();
        var shared = TakeHashes(Take());
        for (Take(); entries > 0; entries--, Take())
        {
            var flags = Take();
            var time = BinaryPrimitives.ReadInt64BigEndian(id) + Take();
            var sequence = BinaryPrimitives.ReadInt64BigEndian(id.AsSpan(8)) + Take();
            long[] fields = (flags & SharesFields) == 0
                ? TakeHashes(2 * Take())
                : [.. shared.SelectMany(name => new[] { name, Hash(items.Dequeue()) })];
            if ((flags & Deleted) == 0)
            {
                Add([time, sequence, .. fields]);
            }
        }

        long Take() => Number(items.Dequeue());

        long[] TakeHashes(long count) => [.. Enumerable.Range(0, (int)count).Select(_ => Hash(items.Dequeue()))];
    }

    void ReadBytes(RdbType type)
    {
        input.Echo = new SinkStream(_element.Append);
        RdbValues.Skip(input, type);
        input.Echo = null;
        Add();
    }

    void ReadCompact(RdbType type, int width, Action<ReadOnlyMemory<byte>[]> add)
    {
        foreach (var one in (type < RdbType.Stream1 ? Ziplist.Entries(Next()) : Listpack.Entries(Next())).Chunk(width))
        {
            add(one);
        }
    }

    void AddField(long name, long value, long expiry)
    {
        if (expiry <= 0 || expiry > expiryCutoff)
        {
            Add(name, value, Math.Max(0, expiry));
        }
    }

    /// <summary>Adds a set member. One without a TTL counts as it does in a set that has no TTLs.</summary>
    void AddMember(long member, long expiry)
    {
        if (expiry == 0)
        {
            Add(member);
        }
        else if (expiry > expiryCutoff)
        {
            Add(member, expiry);
        }
    }

    void Add(params ReadOnlySpan<long> parts)
    {
        _element.Append(MemoryMarshal.AsBytes(parts));
        _sum += _element.GetCurrentHashAsUInt128();
        _element.Reset();
    }

    void Repeat(Action read)
    {
        for (var left = input.ReadNumber(); left > 0; left--)
        {
            read();
        }
    }

    byte[] Next() => input.ReadString(new MemoryStream()).ToArray();

    long NextNumber() => (long)input.ReadNumber();

    /// <summary>Reads a score. Adding zero turns -0 into 0, as the compact encodings do.</summary>
    long NextScore() => BitConverter.DoubleToInt64Bits(0.0 + BitConverter.Int64BitsToDouble(input.ReadInt64()));

    long NextHash()
    {
        var hash = new XxHash3();
        input.CopyString(new SinkStream(hash.Append), ulong.MaxValue);
        return (long)hash.GetCurrentHashAsUInt64();
    }
}
