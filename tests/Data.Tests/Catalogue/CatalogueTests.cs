using Slotwise.Data.Streams;

namespace Slotwise.Data.Tests;

/// <summary>Which backups are offered, and which files are ever deleted.</summary>
public sealed class CatalogueTests : IDisposable
{
    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Retention_deletes_only_the_old_good_backups_of_its_own_cluster()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var namesake = await _store.NewBackup(cluster, TestStore.Namesake).RunAsync(default);
        var pinned = await _store.NewBackup(cluster, isPinned: true).RunAsync(default);
        var own = new List<Manifest>();
        while (own.Count < 4)
        {
            own.Add(await _store.BackUpAsync(cluster));
        }

        var note = Path.Combine(_store.Root, own[0].Id, "notes.txt");
        File.WriteAllText(note, "of the user");
        File.Delete(_store.PathOf(own[2]));

        Assert.Null(_store.Keep(null));
        Assert.Equal(own[0].TakenAt, _store.Keep(1, days: 1)?.Since);
        Assert.Equal(own[1].TakenAt, _store.Keep(2)?.Since);
        Assert.Equal([namesake.Id, pinned.Id, own[1].Id, own[3].Id], _store.Ids);

        Assert.Equal([own[2].Id], _store.Keep(null, days: 1, daysLater: 2)!.Older);
        Assert.Equal([namesake.Id, pinned.Id, own[3].Id], _store.Ids);
        Assert.True(File.Exists(note));
        await TestStore.FailsAsync(Failure.NoSuchBackup, "ambiguous", _store.RestoreAsync(cluster));
    }

    [Fact]
    public async Task A_restored_cluster_inherits_earlier_backups_and_spares_those_of_its_living_original()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await _store.BackUpAsync(cluster);
        var restored = TestStore.Owner with { CreatedAt = DateTimeOffset.UtcNow.ToUnixTimeSeconds() };
        await LocalCluster.UntilAsync(
            () => Task.FromResult(DateTimeOffset.UtcNow.AddMilliseconds(-100).ToUnixTimeSeconds() > restored.CreatedAt));
        var exact = await _store.NewBackup(cluster, restored).RunAsync(default);
        Assert.Equal(exact.Id, _store.FindLatest(new()).Backup!.Id);
        var ofOriginal = await _store.BackUpAsync(cluster);
        var inexact = await _store.NewBackup(cluster, restored).RunAsync(default);
        var manifest = Path.Combine(_store.Root, inexact.Id, Manifest.FileName);
        File.WriteAllText(manifest, File.ReadAllText(manifest).Replace("true", "false"));

        _store.Keep(1, owner: restored);

        Assert.Equal([exact.Id, ofOriginal.Id, inexact.Id], _store.Ids);
        await TestStore.FailsAsync(Failure.NoSuchBackup, "ambiguous", _store.RestoreAsync(cluster));
    }

    [Fact]
    public async Task A_file_that_the_reader_cannot_parse_is_verified_by_its_checksums()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await cluster.RunAsync("SET", new byte[Rdb.RdbInput.MaxBuffered + 1], 1);

        var backup = await _store.BackUpAsync(cluster);

        Assert.Equal((Verification.Checksums, 1), (backup.Verified, backup.Keys));
    }

    [Fact]
    public async Task Empty_backups_do_not_displace_the_last_one_with_keys()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await cluster.FillAsync(1);
        var full = await _store.BackUpAsync(cluster);
        await cluster.FlushAsync();
        await _store.BackUpAsync(cluster);
        var empty = await _store.BackUpAsync(cluster);

        Assert.Equal([full.Id], _store.Keep(1)!.Older);

        Assert.Equal([full.Id, empty.Id], _store.Ids);
        await TestStore.FailsAsync(Failure.NoSuchBackup, full.Id, _store.RestoreAsync(cluster));
    }

    [Fact]
    public async Task Half_a_backup_is_not_offered_and_only_its_own_cluster_removes_it()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        Manifest[] halves =
            [await _store.BackUpAsync(cluster), await _store.NewBackup(cluster, TestStore.Namesake).RunAsync(default)];
        Array.ForEach(halves, half => File.Delete(Path.Combine(_store.Root, half.Id, Manifest.FileName)));
        await TestStore.FailsAsync(Failure.NoSuchBackup, "has no backup", _store.RestoreAsync(cluster));

        await _store.BackUpAsync(cluster);

        Assert.Equal([false, true], halves.Select(half => File.Exists(_store.PathOf(half))));
    }

    [Fact]
    public async Task A_wrong_key_a_changed_file_and_a_broken_manifest_are_told_apart()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var key = _store.Key = new EncryptionKey("right"u8);
        var earlier = await _store.BackUpAsync(cluster);
        await cluster.FillAsync(3000);
        var backup = await _store.BackUpAsync(cluster);
        await cluster.FlushAsync();
        var good = File.ReadAllBytes(_store.PathOf(backup));

        foreach (var wrong in new[] { null, new EncryptionKey("wrong"u8) })
        {
            _store.Key = wrong;
            await TestStore.FailsAsync(Failure.WrongKey, "encrypt", _store.RestoreAsync(cluster));
        }

        _store.Key = key;
        byte[][] changes =
            [good[..(40 + 65552)], [.. good[..70_000], 0, .. good[70_000..]], File.ReadAllBytes(
                _store.PathOf(earlier))];
        foreach (var changed in changes)
        {
            File.WriteAllBytes(_store.PathOf(backup), changed);
            await TestStore.FailsAsync(Failure.BadFile, "shard-0", _store.RestoreAsync(cluster));
        }

        foreach (var text in new[] { "", "[]", "{\"format\": 1}", "{\"format\": 2}" })
        {
            File.WriteAllText(Path.Combine(_store.Root, backup.Id, Manifest.FileName), text);
            await TestStore.FailsAsync(Failure.BadFile, Manifest.FileName, _store.RestoreAsync(cluster));
        }

        Assert.Equal(0, await cluster.CountAsync());
    }
}
