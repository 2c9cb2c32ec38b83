using Slotwise.Data.Files;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests.InPlace;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>What restoreFrom and a RedisRestore make of a time, and of latest beside a history.</summary>
public sealed class TimeSourceTests
{
    const string Server = "redis 7.0";

    [Fact]
    public async Task A_new_cluster_gets_the_newest_keys_or_hears_of_them()
    {
        await using var rig = await ArchiveRig.StartAsync(Server);
        await using var target = await LocalCluster.StartAsync(Server, shards: 2);
        var byId = rig.Source with { Id = "latest" };
        var newest = byId with { WantsNewestSecond = true };
        Assert.True((await RestoreAsync(newest, "")).HasStartedEmpty);
        var archiver = rig.Start();
        var first = await CountAsync(rig, archiver);
        await AssertRefusedAsync(byId, "write time: latest");
        await AssertRefusedAsync(newest, "has only the history of orders", name: "carts");
        Assert.Contains("the store has a history", Assert.Throws<TransferException>(WarnOfImport).Message);
        await rig.Files.BackUpAsync(rig.Cluster);
        await CountAsync(rig, archiver);
        await archiver.StopAsync();

        Assert.Contains("is older than the history", (await RestoreAsync(byId, "1")).Chosen.Skipped.Newer);
        Assert.Contains("is older than the history", WarnOfImport());
        Assert.Null((await RestoreAsync(newest, "2")).Chosen.Skipped.Newer);
        var early = (await RestoreAsync(rig.Source with { Time = first }, "1")).Chosen.Moment!;
        await AssertRefusedAsync(rig.Source with { Time = first.AddDays(1) }, "in the future");
        await AssertRefusedAsync(rig.Source with { Time = first.AddDays(-1) }, "use the nearest time");

        // Half a restore keeps the second that was the newest, and is not mixed with another.
        await target.RunAsync("SET", "half", 1);
        await target.Masters.First().ExecuteAsync(new RestoreProgressMarker(early.Id, 0, 0, 0, 0, 0).Write);
        await AssertRefusedAsync(rig.Source with { Time = rig.Outline.ArchivedUntil }, "is another source");
        await RestoreAsync(newest, "1");

        await rig.Cluster.RunAsync("INCR", "count");
        await rig.Files.BackUpAsync(rig.Cluster);
        Assert.Null((await RestoreAsync(newest, "3")).Chosen.Moment);
        Assert.DoesNotContain("history", WarnOfImport());
        await rig.Files.NewBackup(rig.Cluster, TestStore.Owner with { Name = "carts" }).RunAsync(default);
        await AssertRefusedAsync(newest, "latest is ambiguous: set cluster to a name");
        await RestoreAsync(newest with { Cluster = "orders" }, "3");

        string WarnOfImport()
        {
            using var input = new InputFiles(byId.Key, new(), default);
            input.Add(byId.Store, "latest");
            return string.Join("; ", input.Finish([])[0].Provenance.Warnings);
        }

        async Task<Restore> RestoreAsync(RestoreSource source, string count, string name = "orders")
        {
            var restore = new Restore(new Import(target.ListAsync), source) { MayStartEmptyAs = name };
            await restore.RunAsync(default);
            Assert.Equal(count, (await target.RunAsync("GET", "count")).AsText() ?? "");
            await target.FlushAsync();
            return restore;
        }

        async Task AssertRefusedAsync(RestoreSource source, string words, string name = "orders") => Assert.Contains(
            words, (await Assert.ThrowsAsync<TransferException>(() => RestoreAsync(source, "", name))).Message);
    }

    [Fact]
    public async Task A_running_cluster_goes_back_to_a_second_while_its_archiver_runs()
    {
        await using var rig = await ArchiveRig.StartAsync(Server, shards: 2);
        var archiver = rig.Start();
        var first = await CountAsync(rig, archiver);
        await rig.Files.BackUpAsync(rig.Cluster);
        var second = await CountAsync(rig, archiver);
        var latest = rig.Source with { Id = "latest" };
        await rig.Cluster.FlushAsync();

        await RestoreAsync(new(rig.Cluster, rig.Files) { Source = latest, LostAt = second.AddSeconds(2) }, "2");
        await RestoreAsync(new(rig.Cluster, rig.Files) { Source = rig.Source with { Time = first } }, "1");
        Assert.Contains("has replaced", Assert.Throws<TransferException>(() => rig.Files.FindLatest(new())).Message);
        await rig.Files.BackUpAsync(rig.Cluster);
        await archiver.AwaitSecondAsync();
        var preview = await RestoreAsync(new(rig.Cluster, rig.Files) { Source = latest, IsExact = false }, "1");

        Assert.Contains("name a time", preview.Warning);
        Assert.Equal(["count"], rig.ReadKeys(await archiver.AwaitSecondAsync()));

        async Task<RestorePreview> RestoreAsync(PlayedOperator played, string count)
        {
            await using var restore = played;
            var counted = await restore.CheckAsync();
            await restore.ApproveAsync();
            Assert.Equal(count, (await rig.Cluster.RunAsync("GET", "count")).AsText());
            return counted;
        }
    }

    [Fact]
    public async Task A_Job_that_loses_its_login_while_it_waits_leaves_its_replay_for_a_late_approval()
    {
        await using var rig = await ArchiveRig.StartAsync(Server);
        var archiver = rig.Start();
        var source = rig.Source with { Time = await CountAsync(rig, archiver), RestoreId = "late" };
        await rig.Cluster.RunAsync("INCR", "count");
        await using var restore = new PlayedOperator(rig.Cluster, rig.Files) { Source = source };
        await restore.CheckAsync();

        await restore.DeleteUserAsync();

        Assert.Equal(Failure.ServerRefused, (await Assert.ThrowsAsync<TransferException>(() => restore.Pod)).Reason);
        Assert.Contains(rig.Files.Store.List("_history.", default), IsReplayed);
        await restore.CheckAsync();
        await restore.ApproveAsync();
        Assert.Equal("1", (await rig.Cluster.RunAsync("GET", "count")).AsText());
        Assert.DoesNotContain(rig.Files.Store.List("_history.", default), IsReplayed);

        static bool IsReplayed(StoredFile file) => file.Name.Contains(".replayed/", StringComparison.Ordinal);
    }

    static async Task<DateTimeOffset> CountAsync(ArchiveRig rig, RunningArchiver archiver)
    {
        await rig.Cluster.RunAsync("INCR", "count");
        return await archiver.AwaitSecondAsync();
    }
}
