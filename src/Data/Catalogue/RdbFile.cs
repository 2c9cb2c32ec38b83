using System.Security.Cryptography;
using Slotwise.Data.Rdb;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Catalogue;

/// <summary>An RDB file in a store, either standalone or part of a backup.</summary>
public sealed record RdbFile(IStore Store, StoredFile Stored, EncryptionKey? Key)
{
    /// <summary>The slots to read. Keys in other slots were being migrated, or left over from a migration.</summary>
    internal SlotSet Slots { get; init; } = SlotSet.Full;

    internal string? Sha256 { get; init; }

    internal Provenance Provenance { get; init; } = Provenance.Unknown;

    public static RdbFile Find(IStore store, string name, EncryptionKey? key, CancellationToken token) =>
        new(store, new StoredFile(name, store.SizeOf(name, token)), key);

    public static RdbFile[] AllOf(IStore store, Manifest backup, EncryptionKey? key, CancellationToken token) =>
    [
        .. backup.Shards.Select(shard => Find(store, $"{backup.Id}/{shard.File}", key, token) with
        {
            Slots = SlotSet.Parse(shard.Slots),
            Sha256 = shard.Sha256,
        }),
    ];

    /// <summary>Whether a key is in the file's slots, and is not one of the follower's own keys.</summary>
    internal bool Includes(ReadOnlySpan<byte> key, int slot) => Slots.Contains(slot) && !FollowKeys.IsOwn(key);

    /// <summary>Reads the decompressed bytes. Reading to the end also verifies the manifest's hash.</summary>
    internal T Read<T>(Func<Stream, T> read, TransferProgress? progress, CancellationToken token)
    {
        using var hash = Sha256 is null ? null : IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var stored = Store.Read(Stored, token);
        using var plain = FileCodec.Decode(new SourceStream(ReadStored), Key);
        try
        {
            return read(plain);
        }
        catch (TransferException error) when (error.Reason is not (Failure.StoreRefused or Failure.StoreUnavailable))
        {
            throw error.WithLocation(Stored.Name);
        }

        int ReadStored(Span<byte> buffer)
        {
            token.ThrowIfCancellationRequested();
            var count = stored.Read(buffer);
            hash?.AppendData(buffer[..count]);
            progress?.AddBytes(count);
            return count > 0 || hash is null || Convert.ToHexStringLower(hash.GetCurrentHash()) == Sha256
                ? count
                : throw TransferException.Damaged("does not match the checksum in its manifest");
        }
    }

    internal T ReadKeys<T>(Func<RdbReader, T> read, TransferProgress? progress, CancellationToken token) => Read(
        plain =>
        {
            using var reader = new RdbReader(plain);
            return read(reader);
        },
        progress,
        token);
}
