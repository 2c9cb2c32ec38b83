using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Keys;

/// <summary>Sums the sizes of a backup's keys. A key's size is its name plus its uncompressed value.</summary>
public static class BackupKeys
{
    public static async Task<SizeTally> ReadAsync(
        IStore store, Manifest backup, EncryptionKey? key, TransferProgress progress, CancellationToken token)
    {
        progress.Begin("reading", backup.Bytes);
        var all = new SizeTally();
        await Workers.RunAsync(RdbFile.AllOf(store, backup, key, token), Workers.MaxReaders, Add, token);
        return all;

        KeySum Add(RdbFile file, CancellationToken stop)
        {
            var shard = file.ReadKeys(reader => Read(reader, file), progress, stop);
            lock (all)
            {
                all.Add(shard, weight: null);
                shard.Largest.ToList().ForEach(all.Offer);
                return shard.Total;
            }
        }
    }

    static SizeTally Read(RdbReader reader, RdbFile file)
    {
        var tally = new SizeTally();
        while (reader.NextKey())
        {
            var start = reader.Input.Position;
            reader.SkipValue();
            if (file.Includes(reader.Key, SlotHash.Of(reader.Key)))
            {
                var bytes = reader.Key.Length + Math.Max(reader.Input.Position - start, reader.Input.Sizes.Bytes);
                tally.Add(reader.Key, bytes, reader.Times.Expiry is not null, TypeOf(reader.Value));
            }
        }

        return tally;
    }

    static string TypeOf(RdbValue value) => value.Type switch
    {
        RdbType.String => "string",
        RdbType.List or RdbType.ListZiplist or RdbType.ListOfZiplists or RdbType.ListOfListpacks => "list",
        RdbType.Set or RdbType.SetOfIntegers or RdbType.SetListpack or RdbType.SetListpackWithTtls
            or RdbType.SetWithTtls => "set",
        RdbType.SortedSet or RdbType.SortedSetWithTextScores or RdbType.SortedSetZiplist
            or RdbType.SortedSetListpack => "zset",
        RdbType.Module => "module",
        RdbType.Array => "array",
        RdbType.Bitmap => "bitmap",
        RdbType.ValkeyPathHash => "pathhash",
        _ => value.IsStream ? "stream" : "hash",
    };
}
