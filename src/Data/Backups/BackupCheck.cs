using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Backups;

/// <summary>Verifies a backup by reading it back from its store.</summary>
public static class BackupCheck
{
    /// <returns>The manifest, with the keys that were counted and how each file was verified.</returns>
    public static async Task<Manifest> VerifyAsync(
        IStore store, Manifest backup, EncryptionKey? key, TransferProgress progress, CancellationToken token)
    {
        progress.Begin("reading back", backup.Bytes);
        var files = RdbFile.AllOf(store, backup, key, token);
        var counts = await Workers.RunAsync(files, Workers.MaxReaders, CountKeys, token);
        var shards = backup.Shards.Zip(counts, (shard, keys) => shard with
        {
            Keys = keys ?? shard.Keys,
            Verified = keys is null ? Verification.Checksums : Verification.Records,
        });
        return backup with { Shards = [.. shards] };

        long? CountKeys(RdbFile file, CancellationToken stop)
        {
            try
            {
                return file.ReadKeys(reader => Count(reader, file), progress, stop);
            }
            catch (TransferException error) when (error.Reason == Failure.UnknownFormat)
            {
                return null;
            }
        }
    }

    static long Count(RdbReader reader, RdbFile file)
    {
        var keys = 0L;
        for (; reader.NextKey(); reader.SkipValue())
        {
            keys += file.Includes(reader.Key, SlotHash.Of(reader.Key)) ? 1 : 0;
        }

        return keys;
    }
}
