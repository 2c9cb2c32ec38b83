using Slotwise.Data.Backups;
using Slotwise.Data.Tests.Following;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.InPlace;

/// <summary>A follower whose source gets an exact restore.</summary>
public sealed class RestoredSourceTests : InPlaceTest
{
    [Fact(Explicit = true)]
    public async Task A_standby_keeps_its_keys_during_half_a_restore_and_gets_the_whole()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, "SET good 1");
        await Store.BackUpAsync(cluster);
        await RunAsync(cluster, "DEL good", "SET bad 1");
        await using var restore = new PlayedOperator(cluster, Store);
        await restore.SetUserAsync("app", "on >app ~* +@all");
        await using var standby = await Standby.MakeAsync(cluster.Endpoint, shards: 1);
        standby.Source = standby.Source with { Login = new("app", "app") };
        await standby.Start().CatchUpAsync();

        await StopHalfwayAsync(restore, cluster);

        await standby.AwaitAsync(report => report.SyncedAt < report.SawRestoreAt);
        Assert.Equal("1", await standby.GetAsync("bad"));
        await restore.StartPod();
        var refused = await standby.AwaitAsync(report => report.Problem?.Contains("refuses reads") == true);
        Assert.Null(refused.CatchesUpSince);
        await restore.SetUserAsync("app", "~* +@all");
        await standby.ClearRestoreAsync();
        Assert.Null((await standby.AssertEqualsAsync(cluster)).CatchesUpSince);
    }

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_standby_notices_a_restore_that_it_missed_and_is_not_backed_up_meanwhile(bool needsCopy)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, "SET good 1");
        await Store.BackUpAsync(cluster);
        await using var standby = await Standby.MakeAsync(cluster.Endpoint, shards: 1);
        await RunAsync(cluster, "SET bad 1");
        await standby.Start().CatchUpAsync();

        await standby.KillAsync();
        await RestoreAsync(new(cluster, Store));
        await cluster.RunOnAsync(0, needsCopy ? ["DEBUG", "CHANGE-REPL-ID"] : ["PING"]);
        standby.Start();
        if (needsCopy)
        {
            // Readers stay while the follower waits for its user.
            var asking = await standby.AwaitAsync(Failure.SourceLostKeys);
            Assert.Null(asking.CatchesUpSince);
            standby.Orders = new() { Approval = asking.ApprovalToken };
        }

        await standby.AwaitAsync(report => report.At - report.CatchesUpSince > TimeSpan.FromSeconds(2));
        Assert.Equal("1", await standby.GetAsync("bad"));
        await standby.ClearRestoreAsync();
        await standby.AssertEqualsAsync(cluster);

        // A later follower knows that restore.
        await standby.KillAsync();
        await standby.Start().CatchUpAsync();

        // As for a link to a replica that the Job cannot reach.
        await cluster.Masters.First().ExecuteAsync([PartialRestoreMarker.Write, new("DEL", "good")]);
        await standby.AwaitAsync(report => report is { LacksRestore: true, MayBeMixed: false, Reason: not null });
        Assert.Equal("1", await standby.GetAsync("good"));
        var backup = new Backup(standby.Cluster.ListAsync, Store.Store, "dr", TestStore.Owner) { IsStandby = true };
        await TestStore.FailsAsync(Failure.ClusterIncomplete, "only a part", backup.RunAsync(default));
        await cluster.Masters.First().ExecuteAsync(PartialRestoreMarker.Remove);
        await standby.ClearRestoreAsync();
        await standby.AwaitAsync(report => !report.LacksRestore);
        Assert.Null(await standby.GetAsync("good"));
    }

    [Fact(Explicit = true)]
    public async Task A_standby_keeps_its_readers_while_one_master_of_the_restored_source_cannot_be_followed()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", shards: 2);
        await RunAsync(cluster, "SET a good", "SET b good");
        await Store.BackUpAsync(cluster);
        await RunAsync(cluster, "SET a bad", "SET b bad");
        await using var standby = await Standby.MakeAsync(cluster.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();
        await standby.KillAsync();
        await RestoreAsync(new(cluster, Store));
        await cluster.RunOnAsync(1, "ACL", "SETUSER", "default", "-function");

        var refused = await standby.Start().AwaitAsync(Failure.SourceRefused);
        var later = await standby.AwaitAsync(report => report.At > refused.At.AddSeconds(2));

        Assert.True(later is { LacksRestore: true, CatchesUpSince: null });
        Assert.Equal("bad", await standby.GetAsync("b"));
        await cluster.RunOnAsync(1, "ACL", "SETUSER", "default", "+function");

        // The request loses its force while a master refuses again.
        await standby.AwaitAsync(report => report.CanCatchUp);
        await cluster.RunOnAsync(1, "ACL", "SETUSER", "default", "-@read");
        await standby.AwaitAsync(report => !report.CanCatchUp);
        await cluster.RunOnAsync(1, "ACL", "SETUSER", "default", "+@all");
        await standby.ClearRestoreAsync();
        await standby.AssertEqualsAsync(cluster);
    }
}
