using static Slotwise.Data.Rdb.RdbReader;

namespace Slotwise.Data.Rdb;

/// <summary>Rewrites the keys and functions of an RDB file for another version of Redis or Valkey.</summary>
static class RdbConversion
{
    const long NoChecksum = 0;

    public static void Copy(RdbReader reader, RdbVersion version, Stream to)
    {
        Begin(version, to);
        reader.OnFunction = code =>
        {
            to.WriteByte((byte)Opcode.Function);
            to.WriteString(code);
        };
        for (var database = 0UL; reader.NextKey(); database = reader.Database)
        {
            if (reader.Database != database)
            {
                SelectDatabase(reader.Database, to);
            }

            CopyKey(reader, version, to);
        }

        End(to);
    }

    public static void Begin(RdbVersion version, Stream to) => to.Write(
        Encoding.ASCII.GetBytes(version.IsValkey ? $"VALKEY{version.Number:000}" : $"REDIS{version.Number:0000}"));

    public static void SelectDatabase(ulong database, Stream to)
    {
        to.WriteByte((byte)Opcode.Database);
        to.WriteNumber(database);
    }

    public static void CopyKey(RdbReader reader, RdbVersion version, Stream to)
    {
        if (reader.Times.Expiry is { } expiry)
        {
            to.WriteByte((byte)Opcode.ExpiryInMilliseconds);
            to.WriteInt64(expiry);
        }

        if (reader.Times.IsBlessed)
        {
            to.WriteByte(version.HasBlessMarks ? (byte)Opcode.Blessed : throw new TransferException(
                Failure.UnsupportedData, "there are BLESS marks, which this server lacks: use Redis 8.12 or later"));
        }

        var written = RdbPayloads.ChooseType(reader.Type, version);
        to.WriteByte((byte)written);
        to.WriteString(reader.Key);
        RdbPayloads.CopyAs(reader.Value, written, version.BackLengthForm, to);
    }

    public static void End(Stream to)
    {
        to.WriteByte((byte)Opcode.End);
        to.WriteInt64(NoChecksum);
    }
}
