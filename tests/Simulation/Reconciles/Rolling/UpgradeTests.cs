using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>Other versions of the server: forward with every key, and back as long as the data allow it.</summary>
public sealed class UpgradeTests
{
    const string Newer = "redis:8.0";

    /// <summary>Names that say nothing: of 8.0 and of 7.0.</summary>
    const string Stable = "mirror/cache:stable";
    const string Earlier = "mirror/cache:old";

    [Theory]
    [InlineData(3, 1, false, Newer)]
    [InlineData(1, 1, false, Newer)]
    [InlineData(1, 1, true, Newer)]
    [InlineData(1, 2, false, Newer)]
    [InlineData(1, 1, false, "valkey:8.1")]
    [InlineData(1, 0, true, Newer)]
    [InlineData(1, 1, false, Stable)]
    public void An_upgrade_keeps_every_key_although_old_replicas_cannot_follow_new_masters(int shards, int replicas, bool hasVolumes, string image)
    {
        var roll = new Roll(shards, replicas, hasVolumes);

        roll.SetImage(image);
        roll.World.Settle();

        roll.AssertRolled(shards, replicas, image);
    }

    /// <summary>The trial is a replica; no master runs the new version yet.</summary>
    [Fact]
    public void An_upgrade_is_taken_back_before_the_first_new_master()
    {
        var roll = new Roll(3, 1);
        roll.SetImage(Newer);
        roll.World.RunUntil(() => roll.World.Servers.Any(server => server.Profile == ServerProfile.Redis80));

        roll.SetImage(Roll.Old);
        roll.World.Settle();

        roll.AssertRolled(3, 1, Roll.Old);
    }

    /// <summary>It leaves out what it does not know of its master's commands, at equal offsets. Others are elected as ever, and so is it when its master is no newer any more.</summary>
    [Fact]
    public void An_older_replica_of_a_newer_master_is_not_elected_by_the_servers()
    {
        var roll = new Roll(3, 2);
        var most = 0;
        roll.SetImage(Newer);

        roll.World.RunUntil(
            () =>
            {
                var marked = roll.World.Servers.Where(server => server.Config.ForbidsFailover && server.View is { IsMaster: false, IsInSync: true }).ToList();
                most = Math.Max(most, marked.Count);
                Assert.All(marked.Where(server => !roll.World.Pod(server.Name).Metadata.DeletionTimestamp.HasValue), server => Assert.Equal(ServerProfile.Redis70, server.Profile));
                return roll.World.Status.Operation is null && roll.World.IsSettled;
            },
            within: 600);

        Assert.NotEqual(0, most);
        Assert.All(roll.World.Servers, server => Assert.False(server.Config.ForbidsFailover));
        roll.AssertRolled(3, 2, Newer);
    }

    [Theory]
    [InlineData(Roll.Old)]
    [InlineData("valkey:8.1")]
    [InlineData("valkey:8")]
    public void A_downgrade_that_cannot_read_the_masters_data_is_refused_before_anything_is_touched(string image)
    {
        var roll = new Roll(3, 1, change: spec => spec with { Image = Newer });

        roll.SetImage(image);
        roll.World.Run(20);

        Assert.Equal("DowngradeRefused", roll.World.Condition("Stalled").Reason);
        Assert.Empty(roll.Ended);
        Assert.All(roll.World.Caches.StatefulSets.List(), set => Assert.Equal(Newer, PodTemplates.RedisOf(set.Spec!.Template)!.Image));
        roll.SetImage(Newer);
        roll.World.Settle();
        Assert.Empty(roll.Ended);
    }

    /// <summary>The name of an image may say nothing; then one replica finds out, and the masters serve on.</summary>
    [Fact]
    public void A_downgrade_under_a_name_that_says_nothing_takes_one_replica_and_is_taken_back()
    {
        var roll = new Roll(3, 1, change: spec => spec with { Image = Stable });
        var before = roll.Uids;

        roll.SetImage(Earlier);
        roll.World.Run(40);
        Assert.Single(roll.Replaced(before));
        Assert.Equal("DowngradeRefused", roll.World.Condition("Stalled").Reason);

        roll.SetImage(Stable);
        roll.World.Settle();
        roll.AssertRolled(3, 1, Stable);
    }

    /// <summary>It does not even read its configuration.</summary>
    [Fact]
    public void A_version_that_is_too_old_stops_the_update_at_its_first_pod()
    {
        var roll = new Roll(3, 1);
        var before = roll.Uids;

        roll.SetImage("redis:6.2");
        roll.World.Run(40);

        Assert.InRange(roll.Replaced(before).Count(), 0, 1);
        Assert.Equal("True", roll.World.Condition("Stalled").Status);
        roll.SetImage(Roll.Old);
        roll.World.Settle();
        roll.AssertRolled(3, 1, Roll.Old);
    }
}
