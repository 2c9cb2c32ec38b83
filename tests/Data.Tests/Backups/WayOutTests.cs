using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Slotwise.Data.Backups;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Redis;

namespace Slotwise.Data.Tests;

/// <summary>Exporting and deleting backups, and reaching them through a pod.</summary>
public sealed class WayOutTests : IDisposable
{
    readonly TestStore _store = new();

    string Folder => $"{_store.Root}/out";

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8", Explicit = true)]
    [InlineData("valkey 9", Explicit = true)]
    public async Task A_plain_server_loads_the_export_of_an_encrypted_backup(string server)
    {
        await using var cluster = await LocalCluster.StartAsync(server, 1, 0, "--maxmemory-policy", "allkeys-lfu");
        await Contents.FillAsync(cluster, seed: 1, hasFieldTtls: server != "redis 7.0");
        var contents = await Contents.DescribeAsync(cluster.Masters);
        await cluster.RunAsync("SET", FollowKeys.Report, "ours", "PXAT", Contents.Future);
        await cluster.Masters.Single().ExecuteAsync(new RestoreProgressMarker("ours", 0, 0, 0, 0, 0).Write);
        _store.Key = new EncryptionKey("key"u8);
        var backup = await BackUpAsync(cluster);

        var done = await ExportAsync(backup);

        await using var plain =
            await LocalCluster.StartSingleAsync(server, 0, "--dir", Folder, "--dbfilename", "shard-0.rdb");
        await LocalCluster.UntilAsync(
            async () => (await plain.RunOnAsync(0, "INFO", "persistence")).AsText()!.Contains("\nloading:0"));
        Assert.Equal(contents, await Contents.DescribeAsync(plain.Masters));
        Assert.Equal(backup.Keys, await plain.CountAsync());
        Assert.Equal(backup.Keys, done.Files[0].Keys);
        Assert.Single((await plain.RunOnAsync(0, "FUNCTION", "LIST")).Items.ToArray());
        await TestStore.FailsAsync(Failure.StoreRefused, "has shard-0.rdb already", ExportAsync(backup));
    }

    [Fact]
    public async Task An_export_drops_keys_of_other_slots_keeps_unknown_formats_and_leaves_nothing_of_damage()
    {
        byte[] expiringA = [252, 1, 0, 0, 0, 0, 0, 0, 1, 0, 1, 97, 1, 49];
        byte[] b = [0, 1, 98, 1, 50];
        byte[][] files = [TestStore.Rdb([254, 0, .. expiringA, .. b]), TestStore.Rdb(99, 1, 2, 3)];
        var shards =
            from file in files
            let hash = Convert.ToHexStringLower(SHA256.HashData(file))
            select new ShardFile(_store.Add(file).Stored.Name, $"{SlotHash.Of("b")}", "", "", 0, file.Length, hash, 1);
        var backup = new Manifest
        {
            Format = 1,
            Id = ".",
            Namespace = "shop",
            Cluster = "orders",
            TakenAt = default,
            Consistent = true,
            Shards = [.. shards],
        };
        var damaged = backup with { Shards = [.. backup.Shards, backup.Shards[0] with { Sha256 = "other" }] };
        await TestStore.FailsAsync(Failure.BadFile, "checksum", ExportAsync(damaged));
        Assert.Empty(Directory.GetFiles(Folder));

        var done = await ExportAsync(backup);

        Assert.Equal([1, null], done.Files.Select(file => file.Keys));
        Assert.Equal([TestStore.Rdb([254, 0, .. b]), files[1]], done.Files.Select(one => File.ReadAllBytes(one.Path)));
    }

    [Fact]
    public async Task A_deletion_respects_pins_holds_and_the_only_record_of_them()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var pinned = await BackUpAsync(cluster);
        await cluster.FillAsync(10);
        var full = await BackUpAsync(cluster);
        await cluster.FlushAsync();
        var empty = await BackUpAsync(cluster, pinned.Id);

        Assert.Contains("is pinned", ObjectionsTo(pinned, new()));
        Assert.Contains("is held", ObjectionsTo(full, new()));
        Assert.Contains("make another backup", ObjectionsTo(empty, new()));
        Assert.Matches($"is pinned.*{full.Id}.*{pinned.Id}", ObjectionsTo(empty, new() { Pinned = [empty.Id] }));
        Assert.Empty(ObjectionsTo(pinned, new() { Unpinned = [pinned.Id] }));
        Assert.Empty(ObjectionsTo(full, new() { Released = [full.Id] }));

        var last = await BackUpAsync(cluster);
        var note = $"{_store.Root}/{empty.Id}/notes.txt";
        File.WriteAllText(note, "of the user");
        Assert.Empty(ObjectionsTo(empty, new()));
        RemovalOf(empty).DeleteManifest();
        RemovalOf(empty).DeleteRest();
        _store.Keep(1);

        Assert.Equal([pinned.Id, full.Id, last.Id], _store.Ids);
        Assert.Equal([note], Directory.GetFiles($"{_store.Root}/{empty.Id}"));

        var latest = new LatestRequest { Cluster = last.Cluster, Namespace = "shop", AcceptsEmpty = true };
        Assert.Equal(last.Id, _store.FindLatest(latest).Backup!.Id);
        Assert.Throws<TransferException>(() => _store.FindLatest(latest with { Namespace = "staging" }));

        File.Delete($"{_store.Root}/{pinned.Id}/{Manifest.FileName}");
        File.Delete($"{_store.Root}/{full.Id}/{full.Shards[0].File}");
        Assert.All([pinned, full], damaged => Assert.Contains("may be pinned or held", ObjectionsTo(damaged, new())));

        string ObjectionsTo(Manifest backup, ProtectionOrders orders) =>
            string.Concat(RemovalOf(backup).ListObjections(orders, ""));

        BackupRemoval RemovalOf(Manifest backup) => new(_store.Store, BackupId.Parse(backup.Id)!, default);
    }

    [Fact]
    public void A_relay_lends_a_volume_over_broken_connections_and_only_for_its_password()
    {
        var content = new byte[5 << 20];
        new Random(1).NextBytes(content);
        _store.Store.Write("a/file", 0, file => file.Write(content), default);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var relay = new StoreRelay(new(_store.Root), StoreRelay.HashOf("right"));
        listener.Start();
        _ = Task.Run(() => relay.ServeAsync(listener, default));
        var clients = new List<TcpClient>();
        using var lent = new RelayedStore("PVC", "right", ConnectAsync);
        using var other = new RelayedStore("PVC", "wrong", ConnectAsync);
        Assert.Throws<TransferException>(() => other.Delete("a/file", default));

        using var reader = new BinaryReader(lent.Read(Assert.Single(lent.List("", default)), default));
        var first = reader.ReadBytes(10);
        clients[^1].Close();
        Assert.True(content.AsSpan().SequenceEqual([.. first, .. reader.ReadBytes(content.Length)]));
        lent.Delete("a/file", default);

        Assert.Contains("a/file", Assert.Throws<TransferException>(() => lent.SizeOf("a/file", default)).Message);

        Task<Stream> ConnectAsync(CancellationToken token)
        {
            clients.Add(new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port));
            return Task.FromResult<Stream>(clients[^1].GetStream());
        }
    }

    [Fact]
    public void A_directory_is_empty_where_it_is_missing_and_not_where_it_cannot_be_read()
    {
        File.WriteAllText($"{_store.Root}/file", "");
        File.CreateSymbolicLink($"{_store.Root}/circle", "circle");

        Assert.Empty(List("missing"));
        Assert.Throws<TransferException>(() => List("file"));
        Assert.Throws<TransferException>(() => List("circle"));

        IEnumerable<StoredFile> List(string name) => new StoreAddress($"{_store.Root}/{name}").Open().List("", default);
    }

    Task<Manifest> BackUpAsync(LocalCluster cluster, params string[] pins) =>
        new Backup(cluster.ListAsync, _store.Store, "shop", TestStore.Owner)
        {
            Key = _store.Key,
            Protection = new() { Pinned = pins },
        }.RunAsync(default);

    Task<ExportResult> ExportAsync(Manifest backup) =>
        new BackupExport(_store.Store, backup, _store.Key).RunAsync(Folder, default);
}
