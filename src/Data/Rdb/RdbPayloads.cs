namespace Slotwise.Data.Rdb;

/// <summary>Writes a value as RESTORE takes it, without the footer, in a type that the target knows.</summary>
static class RdbPayloads
{
    const long NoExpiryInValkey = -1;

    /// <returns>The id of the value's module; null for a built-in type.</returns>
    public static ulong? Copy(RdbValue value, RdbVersion target, Stream to)
    {
        var (input, type) = value;
        var written = target.Nearest(type) ?? throw new TransferException(
            Failure.UnsupportedData,
            type == RdbType.Array
                ? "there are arrays, which these servers lack: use Redis 8.8 or later"
                : "there are hash fields with TTLs, which these servers lack: use Redis 7.4, Valkey 9 or later");
        to.WriteByte((byte)written);
        ulong? module = null;
        input.Echo = to;
        switch (type)
        {
            case RdbType.Module:
                module = RdbValues.SkipModule(input);
                break;
            case var _ when type == written:
                RdbValues.Skip(input, type);
                break;
            case RdbType.SetListpack or RdbType.HashListpackWithTtls or RdbType.EarlyHashListpackWithTtls:
                ExpandListpack(input, type, to);
                break;
            case RdbType.HashWithTtls or RdbType.EarlyHashWithTtls:
                HashForValkey(input, type, to);
                break;
            case RdbType.ValkeyHashWithTtls:
                HashForRedis(input, to);
                break;
            default:
                RdbStreams.Read(input, type, written);
                break;
        }

        input.Echo = null;
        return module;
    }

    /// <summary>A hash has three entries for each field: its name, its value, and its expiry or zero.</summary>
    static void ExpandListpack(RdbInput input, RdbType type, Stream to)
    {
        var hasTtls = type != RdbType.SetListpack;
        input.Echo = null;
        input.Take(type == RdbType.HashListpackWithTtls ? sizeof(long) : 0);
        var entries = Listpack.Entries(input.ReadString(new MemoryStream()).ToArray());
        var (count, surplus) = Math.DivRem(entries.Count(), hasTtls ? 3 : 1);
        WriteNumber(to, surplus == 0 ? (ulong)count : throw Listpack.Damaged());
        foreach (var (index, entry) in entries.Index())
        {
            if (hasTtls && index % 3 == 2)
            {
                var expiry = long.TryParse(entry.Span, out var number) ? number : throw Listpack.Damaged();
                WriteInt64(to, expiry == 0 ? NoExpiryInValkey : expiry);
            }
            else
            {
                WriteNumber(to, (ulong)entry.Length);
                to.Write(entry.Span);
            }
        }
    }

    /// <summary>Redis counts a field's expiry from the earliest one, plus 1, and writes it before the field.</summary>
    static void HashForValkey(RdbInput input, RdbType type, Stream to)
    {
        input.Echo = null;
        var (earliest, left) = (type == RdbType.HashWithTtls ? input.ReadInt64() : 1, input.ReadNumber());
        for (WriteNumber(to, left); left > 0; left--)
        {
            var distance = (long)input.ReadNumber();
            input.Echo = to;
            input.SkipString();
            input.SkipString();
            input.Echo = null;
            WriteInt64(to, distance == 0 ? NoExpiryInValkey : earliest + distance - 1);
        }
    }

    static void HashForRedis(RdbInput input, Stream to)
    {
        const long LatestInRedis = (1L << 46) - 1;
        input.Echo = null;
        var (name, value, left) = (new MemoryStream(), new MemoryStream(), input.ReadNumber());
        WriteInt64(to, 1);
        for (WriteNumber(to, left); left > 0; left--)
        {
            input.ReadString(name);
            input.ReadString(value);
            var expiry = input.ReadInt64();
            WriteNumber(to, expiry == NoExpiryInValkey ? 0 : (ulong)Math.Clamp(expiry, 1, LatestInRedis));
            WriteNumber(to, (ulong)name.Length);
            name.WriteTo(to);
            WriteNumber(to, (ulong)value.Length);
            value.WriteTo(to);
        }
    }

    static void WriteNumber(Stream to, ulong number)
    {
        to.WriteByte(number < 0x40 ? (byte)number : (byte)0x81);
        if (number >= 0x40)
        {
            WriteInt64(to, (long)BinaryPrimitives.ReverseEndianness(number));
        }
    }

    static void WriteInt64(Stream to, long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        to.Write(bytes);
    }
}
