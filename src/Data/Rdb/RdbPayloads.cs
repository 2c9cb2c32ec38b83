namespace Slotwise.Data.Rdb;

/// <summary>Writes a value as a RESTORE payload without the footer, in a type that the target supports.</summary>
static class RdbPayloads
{
    const long NoExpiryInValkey = -1;

    /// <returns>The ID of the value's module, or null for a built-in type.</returns>
    public static ulong? Copy(RdbValue value, RdbVersion target, Stream to)
    {
        var written = ChooseType(value.Type, target);
        to.WriteByte((byte)written);
        return CopyAs(value, written, target.BackLengthForm, to);
    }

    public static RdbType ChooseType(RdbType type, RdbVersion target) =>
        target.NearestSupported(type) ?? throw Unsupported(type);

    /// <summary>Converts a value to the given RDB type and writes it, without the leading type byte.</summary>
    public static ulong? CopyAs(RdbValue value, RdbType written, BackLengthForm form, Stream to)
    {
        var (input, type) = value;
        ulong? module = null;
        input.EchoedForm = form;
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
            case RdbType.SetListpackWithTtls:
                ExpandSetWithoutTtls(input, to);
                break;
            case RdbType.HashWithTtls or RdbType.EarlyHashWithTtls:
                HashForValkey(input, type, to);
                break;
            case RdbType.ValkeyHashWithTtls:
                HashForRedis(input, to);
                break;
            case >= RdbType.TemplateListpack and <= RdbType.TemplateArrayByNumber when written == RdbType.Hash:
                input.Templates.Expand(type, to);
                break;
            case RdbType.TemplateListpackByNumber or RdbType.TemplateArrayByNumber:
                input.Templates.Inline(type, to);
                break;
            default:
                RdbStreams.Read(input, type, written);
                break;
        }

        input.Echo = null;
        input.EchoedForm = null;
        return module;
    }

    static TransferException Unsupported(RdbType type) => new(Failure.UnsupportedData, type switch
    {
        RdbType.Array => "there are arrays, which these servers lack: use Redis 8.8 or later",
        RdbType.Bitmap => "there are compressed bitmaps, which these servers lack: use Redis 8.12 or later",
        RdbType.SetWithTtls => "there are set members with TTLs, which these servers lack: use Redis 8.12 or later",
        RdbType.ValkeyPathHash => "there are path hashes, which these servers lack: use Valkey 9.2 or later",
        _ => "there are hash fields with TTLs, which these servers lack: use Redis 7.4, Valkey 9 or later",
    });

    /// <summary>Expands a listpack that has an expiry after each member, provided that all of them are 0.</summary>
    static void ExpandSetWithoutTtls(RdbInput input, Stream to)
    {
        input.Echo = null;
        input.ReadInt64();
        var members = Listpack.Entries(input.ReadString(new MemoryStream()).ToArray()).Chunk(2).ToList();
        to.WriteNumber((ulong)members.Count);
        foreach (var member in members)
        {
            var hasTtl = member is [_, var expiry] ? !expiry.Span.SequenceEqual("0"u8) : throw Listpack.Damaged();
            to.WriteString(hasTtl ? throw Unsupported(RdbType.SetWithTtls) : member[0].Span);
        }
    }

    /// <summary>Expands a listpack set or hash. A hash has three entries per field: name, value, expiry or 0.</summary>
    static void ExpandListpack(RdbInput input, RdbType type, Stream to)
    {
        var hasTtls = type != RdbType.SetListpack;
        input.Echo = null;
        input.Take(type == RdbType.HashListpackWithTtls ? sizeof(long) : 0);
        var entries = Listpack.Entries(input.ReadString(new MemoryStream()).ToArray());
        var (count, surplus) = Math.DivRem(entries.Count(), hasTtls ? 3 : 1);
        to.WriteNumber(surplus == 0 ? (ulong)count : throw Listpack.Damaged());
        foreach (var (index, entry) in entries.Index())
        {
            if (hasTtls && index % 3 == 2)
            {
                var expiry = long.TryParse(entry.Span, out var number) ? number : throw Listpack.Damaged();
                to.WriteInt64(expiry == 0 ? NoExpiryInValkey : expiry);
            }
            else
            {
                to.WriteString(entry.Span);
            }
        }
    }

    /// <summary>
    /// Converts a hash with field TTLs to Valkey's format. Redis writes each expiry before its field, as the distance
    /// from the earliest expiry plus 1.
    /// </summary>
    static void HashForValkey(RdbInput input, RdbType type, Stream to)
    {
        input.Echo = null;
        var earliest = type == RdbType.HashWithTtls ? input.ReadInt64() : 1;
        var left = input.ReadNumber();
        for (to.WriteNumber(left); left > 0; left--)
        {
            var distance = (long)input.ReadNumber();
            input.Echo = to;
            input.SkipString();
            input.SkipString();
            input.Echo = null;
            to.WriteInt64(distance == 0 ? NoExpiryInValkey : earliest + distance - 1);
        }
    }

    static void HashForRedis(RdbInput input, Stream to)
    {
        const long LatestInRedis = (1L << 46) - 1;
        input.Echo = null;
        var (name, value) = (new MemoryStream(), new MemoryStream());
        var left = input.ReadNumber();
        to.WriteInt64(1);
        for (to.WriteNumber(left); left > 0; left--)
        {
            input.ReadString(name);
            input.ReadString(value);
            var expiry = input.ReadInt64();
            to.WriteNumber(expiry == NoExpiryInValkey ? 0 : (ulong)Math.Clamp(expiry, 1, LatestInRedis));
            to.WriteString(name.Written());
            to.WriteString(value.Written());
        }
    }
}
