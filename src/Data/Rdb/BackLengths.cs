namespace Slotwise.Data.Rdb;

/// <summary>The form in which servers need the length that follows a listpack entry.</summary>
enum BackLengthForm
{
    Long,

    /// <summary>The form of Redis 8.8.0 to 8.8.4 and 8.10.0 to 8.10.3, and of Valkey 9.1.0 to 9.1.2.</summary>
    Short,

    /// <summary>Some of the servers need one form, and some the other.</summary>
    Mixed,
}

/// <summary>
/// Rewrites listpacks for the server that will load them. Servers disagree on whether a zero byte follows an entry of
/// exactly 16,383, 2,097,151 or 268,435,455 bytes (redis #16099, valkey #4819). RESTORE accepts the wrong form, and the
/// server crashes when a client reads the value. The RDB version does not show the form.
/// </summary>
static class BackLengths
{
    /// <summary>A shorter listpack is the same in both forms.</summary>
    public const int MinAffectedLength = 16_383;

    const int LongEntryHeadLength = 5;

    public static BackLengthForm FormOf(bool isValkey, string version) => (isValkey, version) is
        (true, "9.1.0" or "9.1.1" or "9.1.2")
        or (false, "8.8.0" or "8.8.1" or "8.8.2" or "8.8.3" or "8.8.4" or "8.10.0" or "8.10.1" or "8.10.2" or "8.10.3")
        ? BackLengthForm.Short
        : BackLengthForm.Long;

    /// <summary>Skips the input's next string, which is a listpack, and echoes it in the form that is needed.</summary>
    public static void SkipListpack(RdbInput input)
    {
        if (input.Echo is null || input.EchoedForm is null || input.PeekStringLength() < MinAffectedLength)
        {
            input.SkipString();
        }
        else
        {
            CopyListpack(input, Stream.Null);
        }
    }

    /// <summary>Reads a listpack into memory. It is returned and echoed in the form that is needed.</summary>
    public static byte[] ReadListpack(RdbInput input)
    {
        var pack = new MemoryStream();
        if (input.EchoedForm is null || input.PeekStringLength() is < MinAffectedLength or > RdbInput.MaxBuffered)
        {
            input.ReadString(pack);
        }
        else
        {
            CopyListpack(input, pack);
        }

        return pack.ToArray();
    }

    static void CopyListpack(RdbInput input, Stream decoded)
    {
        var echo = input.Echo ?? Stream.Null;
        using var stored = input.CreateBufferForString();
        input.Echo = stored;
        using var pack = input.ReadLongString();
        input.Echo = null;
        var mismatches = FindMismatches(pack, input.EchoedForm!.Value);
        if (mismatches is [])
        {
            // Keep the stored bytes, as they may be compressed.
            stored.Position = pack.Position = 0;
            stored.CopyTo(echo);
            pack.CopyTo(decoded);
        }
        else
        {
            var addsZeros = input.EchoedForm == BackLengthForm.Long;
            var length = pack.Length + (addsZeros ? mismatches.Count : -mismatches.Count);
            echo.WriteNumber((ulong)length);
            Rewrite(pack, mismatches, addsZeros, length, echo);
            Rewrite(pack, mismatches, addsZeros, length, decoded);
        }

        input.Echo = echo == Stream.Null ? null : echo;
    }

    /// <summary>Returns the positions of the lengths that have the wrong form.</summary>
    static List<long> FindMismatches(Stream pack, BackLengthForm form)
    {
        var found = new List<long>();
        Span<byte> head = stackalloc byte[LongEntryHeadLength];
        for (long at = Listpack.HeaderLength; ByteAt(at) != Listpack.End;)
        {
            pack.Position = at;
            pack.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
            var length = Listpack.LengthOfEntry(head);
            at += length;
            var first = ByteAt(at);
            if (length is 16_383 or 2_097_151 or 268_435_455
                && form != (first == 0 ? BackLengthForm.Long : BackLengthForm.Short))
            {
                found.Add(form == BackLengthForm.Mixed ? throw MixedServers() : at);
            }

            at += Listpack.WidthOfBackLength(length, first);
        }

        return found;

        byte ByteAt(long at)
        {
            pack.Position = at < pack.Length ? at : throw Listpack.Damaged();
            return (byte)pack.ReadByte();
        }
    }

    static void Rewrite(Stream pack, List<long> mismatches, bool addsZeros, long length, Stream to)
    {
        var buffer = new byte[16 << 10];
        BinaryPrimitives.WriteUInt32LittleEndian(buffer, (uint)length);
        to.Write(buffer, 0, sizeof(uint));
        pack.Position = sizeof(uint);
        foreach (var at in mismatches)
        {
            while (pack.Position < at)
            {
                to.Write(buffer, 0, pack.Read(buffer, 0, (int)Math.Min(buffer.Length, at - pack.Position)));
            }

            // The short form begins with 7F, and the long form with 00 FF. The other bytes are the same.
            to.Write(addsZeros ? [0x00, 0xff] : [0x7f]);
            pack.Position += addsZeros ? 1 : 2;
        }

        pack.CopyTo(to);
    }

    static TransferException MixedServers() => new(
        Failure.UnsupportedData,
        "a value has an element that the versions of the cluster's masters encode differently, which would crash some "
        + "of them: try again when all run the same version");
}
