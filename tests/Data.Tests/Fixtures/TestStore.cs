using System.IO.Hashing;
using Slotwise.Data.Backups;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Rdb;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;

namespace Slotwise.Data.Tests;

/// <summary>A store in a temporary directory, and short ways to use it.</summary>
sealed class TestStore : IDisposable
{
    public static readonly BackupOwner Owner = BackupOwner.Of("orders", "one", DateTimeOffset.UnixEpoch);
    public static readonly BackupOwner Namesake = BackupOwner.Of("orders", "other", DateTimeOffset.UnixEpoch);

    public string Root { get; } = Directory.CreateTempSubdirectory("slotwise-store-").FullName;

    public IStore Store { get => field ??= new StoreAddress(Root).Open(); set; }

    public EncryptionKey? Key { get; set; }

    public List<string> Ids => [.. new BackupCatalogue(Store, default).List("", _ => { }).Select(backup => backup.Id)];

    public HistoryMoment NewestSecond => FindLatest(new() { AcceptsSeconds = true }).Moment!;

    public static async Task FailsAsync(Failure reason, string words, Task work)
    {
        var error = await Assert.ThrowsAsync<TransferException>(() => work);
        Assert.True(error.Reason == reason && error.Message.Contains(words), $"{error.Reason}: {error.Message}");
    }

    /// <summary>An RDB file with these records, and a right checksum.</summary>
    public static byte[] Rdb(params byte[] records)
    {
        byte[] body = [.. "REDIS0012"u8, .. records, 255];
        return [.. body, .. BitConverter.GetBytes(Crc64.HashToUInt64(RdbInput.Crc, body))];
    }

    public ChosenSource FindLatest(LatestRequest request) => new RestoreFinder(Store, default).FindLatest(request);

    public Backup NewBackup(LocalCluster cluster, BackupOwner? owner = null, bool isPinned = false) =>
        new(cluster.ListAsync, Store, "shop", owner ?? Owner) { Key = Key, IsPinned = isPinned };

    public Task<Manifest> BackUpAsync(LocalCluster cluster) => NewBackup(cluster).RunAsync(default);

    public Task<ImportResult?> RestoreAsync(LocalCluster cluster, string id = "latest", string? of = null) =>
        new Restore(new Import(cluster.ListAsync), new(Store, Key) { Id = id, Cluster = of }).RunAsync(default);

    public RetainedBackups? Keep(int? last, int? days = null, BackupOwner? owner = null, int daysLater = 0) =>
        new Retention(last, days).Apply(Store, owner ?? Owner, DateTimeOffset.UtcNow.AddDays(daysLater), default);

    public RdbFile Add(byte[] content)
    {
        var name = $"{Guid.NewGuid():N}.rdb";
        File.WriteAllBytes(Path.Combine(Root, name), content);
        return RdbFile.Find(Store, name, Key, default);
    }

    public string PathOf(Manifest backup) => Path.Combine(Root, backup.Id, backup.Shards[^1].File);

    public RdbFile[] FilesOf(Manifest backup) => RdbFile.AllOf(Store, backup, Key, default);

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
