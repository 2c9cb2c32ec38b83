using System.Security.Cryptography;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Backups;

static class SnapshotUpload
{
    /// <summary>Compresses a snapshot and uploads it to the store as it arrives.</summary>
    /// <returns>The size and the hash of the stored bytes.</returns>
    public static (long Size, string Sha256) Write(
        Snapshot snapshot,
        IStore store,
        string name,
        EncryptionKey? key,
        TransferProgress? progress,
        CancellationToken token)
    {
        var size = 0L;
        using var closing = token.Register(snapshot.Dispose);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        store.Write(name, snapshot.Server.Info.UsedMemory * 2, Compress, token);
        return (size, Convert.ToHexStringLower(hash.GetCurrentHash()));

        void Compress(Stream stored)
        {
            using var counted = new SinkStream(bytes =>
            {
                stored.Write(bytes);
                hash.AppendData(bytes);
                size += bytes.Length;
                progress?.AddBytes(bytes.Length);
            });
            FileCodec.Encode(new ChunkReader(snapshot.Read()), counted, key);
        }
    }
}
