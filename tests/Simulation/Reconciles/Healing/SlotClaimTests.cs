using Slotwise.Redis;
using Slotwise.Simulation.Redis.Bus;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Slots that several masters claim, or none, and epochs that keep the truth from being believed.</summary>
public sealed class SlotClaimTests
{
    static readonly SlotSet Some = SlotSet.FromRange(0, 99);

    /// <summary>Whoever has the higher epoch: the one that holds the keys must win, before the two hear each other.</summary>
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public void Slots_that_two_masters_claim_go_to_the_one_with_their_keys(bool isNewer, bool hasKeys)
    {
        var world = ClusterCase.Formed(keys: 0);
        var (owner, other) = (world.Master(0), world.Master(1));
        if (hasKeys)
        {
            world.Write(owner, world.NewKey(5));
        }

        world.CutApart();
        Claim(world, other, Some);
        world.Tell(isNewer ? other : owner, "CLUSTER", "BUMPEPOCH");

        world.Pass();
        Assert.Single(world.Servers, server => server.View.IsMaster && server.View.Slots.Overlaps(Some));
        world.Network.MendAll();

        // Messages that the cut held back arrive late, and can mislead a server for a moment after all have agreed.
        world.Run(5);
        world.Settle();

        world.AssertWhole(3, 1);
        Assert.True(Some.IsSubsetOf((hasKeys ? owner : other).View.Slots));
    }

    /// <summary>Law 10: both hold keys, and only the user can tell whose are right.</summary>
    [Fact]
    public void Slots_of_which_two_claimants_hold_keys_are_left_to_the_user()
    {
        var world = ClusterCase.Formed();
        var (owner, other) = (world.Master(0), world.Master(1));
        world.Write(owner, world.NewKey(5));
        world.CutApart();
        Claim(world, other, Some);
        world.Write(other, world.NewKey(5));

        world.Run(5);

        Assert.Equal("SlotConflict", world.Condition("Stalled").Reason);
        Assert.Contains($"{owner.Name} and {other.Name}", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("False", world.Condition("Ready").Status);
        Assert.Contains(world.Events, entry => entry.StartsWith("Warning SlotConflict", StringComparison.Ordinal));
        world.AssertNoKeyLost();
    }

    /// <summary>A failover under way: the old master has not heard of it yet, and Redis itself will tell it.</summary>
    [Fact]
    public void Two_masters_of_one_shard_settle_it_by_themselves()
    {
        var world = ClusterCase.Formed();
        var (former, elected) = (world.Master(1), world.Replica(1));
        world.Isolate(former);
        world.Tell(elected, "CLUSTER", "FAILOVER", "TAKEOVER");
        world.Wait(0.5);

        world.Pass();
        Assert.Equal("False", world.Condition("Stalled").Status);
        Assert.Equal("False", world.Condition("Ready").Status);
        world.Network.MendAll();
        world.Settle();

        world.AssertWhole(3, 1);
        Assert.Equal(elected.View.Id, former.View.MasterId);
    }

    /// <summary>M4 of what was measured: a replica that lost its copy must not win what its master still has.</summary>
    [Fact]
    public void An_empty_server_gives_up_what_it_won()
    {
        var world = ClusterCase.Formed();
        var (master, name) = (world.Master(1), world.Replica(1).Name);
        world.CutApart();
        world.Server(name).Kill();
        world.WaitUntil(() => world.Servers.Count == 6);
        world.Tell(world.Server(name), "CLUSTER", "FAILOVER", "TAKEOVER");

        world.Pass();
        Assert.True(world.Server(name).View.Slots.IsEmpty);
        world.Network.MendAll();
        world.Settle();

        world.AssertWhole(3, 1);
        Assert.Equal(master, world.Master(1));
    }

    /// <summary>Law 5: it is back with a volume of long ago, and clients have deleted since what it still has.</summary>
    [Fact]
    public void An_outdated_claim_does_not_win_because_of_keys_that_were_deleted_since()
    {
        var world = ClusterCase.Formed(replicas: 0, change: ClusterCase.WithVolumes, keys: 0);
        var (owner, name) = (world.Master(0), world.Master(2).Name);
        const int Slot = 16000;
        world.Write(world.Master(2), world.NewKey(Slot));
        world.Wait(2);
        var host = world.HostOf(name);
        host.TurnOff();
        world.Tell(owner, "CLUSTER", "SETSLOT", Slot, "IMPORTING", world.Master(1).View.Id);
        world.Tell(owner, "CLUSTER", "SETSLOT", Slot, "NODE", owner.View.Id);
        world.Forget(SlotSet.Of(Slot));
        foreach (var other in world.Kubernetes.Hosts.Where(other => other != host))
        {
            world.Network.Cut(host.Name, other.Name);
        }

        host.TurnOn();
        world.WaitUntil(() => world.Servers.Any(server => server.Name == name && server.View is { IsLoading: false, Keys.Count: 1 }), within: 120);

        world.Pass();

        Assert.True(owner.View.Slots.Contains(Slot));
        Assert.Equal("False", world.Condition("Stalled").Status);
        world.Network.MendAll();
        world.Settle();
        Assert.True(owner.View.Slots.Contains(Slot));
        Assert.Equal(0, world.Server(name).View.Keys.Count);
        world.AssertWhole(3, 0);
    }

    /// <summary>Only the two themselves can settle it, when they hear each other: asked again and again they would answer that no epoch is higher.</summary>
    [Fact]
    public void An_epoch_that_cannot_be_raised_is_tried_again_without_haste()
    {
        var world = ClusterCase.Formed();
        world.Wait(60);
        world.CutApart();
        ShareEpoch(world);

        var again = world.Pass();

        Assert.True(again >= TimeSpan.FromSeconds(1));
        Assert.DoesNotContain(world.Events, entry => entry.Contains("EpochRaised", StringComparison.Ordinal));
        Assert.Contains(world.Commands, seen => seen.Command.Name == "CLUSTER BUMPEPOCH");
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    [Fact]
    public void Equal_epochs_that_Redis_did_not_settle_are_settled()
    {
        var world = WithUnsettledEpochs();

        world.Pass();

        Assert.NotEqual(world.Master(0).View.ConfigEpoch, world.Master(1).View.ConfigEpoch);
    }

    [Fact]
    public void A_master_that_is_replaced_after_the_plan_gets_no_higher_epoch()
    {
        var world = WithUnsettledEpochs();
        var (former, heir) = FindShardToRaise(world);
        var epoch = former.View.ConfigEpoch;

        world.Pass(planned: () =>
        {
            world.Isolate(former);
            heir.Cluster.Execute(new("CLUSTER", "FAILOVER", "TAKEOVER"), "CLUSTER FAILOVER");
            world.Write(heir, world.NewKey(heir.View.Slots.First()));
        });

        Assert.Equal(epoch, former.View.ConfigEpoch);
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    [Fact]
    public void A_master_that_its_replica_takes_for_failed_after_the_plan_gets_no_higher_epoch()
    {
        var world = WithUnsettledEpochs();
        var (master, replica) = FindShardToRaise(world);
        var epoch = master.View.ConfigEpoch;

        world.Pass(planned: () =>
        {
            var known = replica.Cluster.Myself.Master!;
            (known.Flags, known.FailedAt) = (known.Flags | NodeFlags.Failed, world.Simulator.Now);
        });

        Assert.Equal(epoch, master.View.ConfigEpoch);
    }

    [Fact]
    public void A_master_that_answers_later_than_an_election_may_begin_gets_its_epoch_in_the_next_pass()
    {
        var world = WithUnsettledEpochs();
        var (master, _) = FindShardToRaise(world);
        var epoch = master.View.ConfigEpoch;

        world.Pass(planned: () =>
        {
            world.Hang(master);
            world.Simulator.After(TimeSpan.FromMilliseconds(700), () => world.Hang(master, isHanging: false));
        });

        Assert.Equal(epoch, master.View.ConfigEpoch);
        world.Pass();
        Assert.True(master.View.ConfigEpoch > epoch);
    }

    [Fact]
    public void A_master_that_lost_its_slots_gets_them_back()
    {
        var world = ClusterCase.Formed();
        var master = world.Master(1);
        world.Tell(master, "CLUSTER", "DELSLOTSRANGE", 5461, 10922);

        world.Settle();

        world.AssertWhole(3, 1);
        Assert.Equal("5461-10922", master.View.Slots.ToString());
    }

    /// <summary>It lost them and somebody else has the keys by now. It may hold writes that its replica never got, so it is not made a copy of that either.</summary>
    [Fact]
    public void A_master_that_lost_its_slots_gets_none_back_that_its_replica_took_over()
    {
        var world = ClusterCase.Formed();
        var (master, replica) = (world.Master(1), world.Replica(1));
        world.Isolate(master);
        world.Tell(replica, "CLUSTER", "FAILOVER", "TAKEOVER");
        world.Tell(master, "CLUSTER", "DELSLOTSRANGE", 5461, 10922);
        world.Network.MendAll();

        world.Run(10);

        Assert.Equal("UnexpectedKeys", world.Condition("Stalled").Reason);
        Assert.True(master.View is { IsMaster: true, Slots.IsEmpty: true });
        Assert.Equal("5461-10922", replica.View.Slots.ToString());
        world.AssertNoKeyLost();
    }

    [Fact]
    public void Slots_that_everybody_forgot_go_to_where_their_keys_are()
    {
        var world = ClusterCase.Formed();
        var owner = world.Master(0);
        ForgetOwner(world, Some);

        world.Settle();

        world.AssertWhole(3, 1);
        Assert.True(Some.Intersect(owner.View.Keys.Slots).IsSubsetOf(owner.View.Slots));
    }

    [Fact]
    public void Slots_without_keys_that_everybody_forgot_go_to_those_with_fewest()
    {
        var world = ClusterCase.Formed(keys: 0);
        var owner = world.Master(0);
        ForgetOwner(world, SlotSet.FromRange(0, 5000));

        world.Pass();

        Assert.InRange(owner.View.Slots.Count, 5400, 5462);
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>Law 9: a pod that does not answer may own them or hold their keys.</summary>
    [Fact]
    public void Nobody_gets_slots_while_a_pod_is_silent()
    {
        var world = ClusterCase.Formed();
        ForgetOwner(world, Some);
        world.CutOff(world.Replica(2));

        world.Run(4);

        Assert.All(world.Servers, server => Assert.False(server.View.Slots.Overlaps(Some)));
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>Law 10.</summary>
    [Fact]
    public void Slots_that_nobody_claims_and_of_which_two_hold_keys_are_left_to_the_user()
    {
        var world = ClusterCase.Formed();
        var (owner, other) = (world.Master(0), world.Master(1));
        world.Write(owner, world.NewKey(5));
        world.Tell(other, "CLUSTER", "SETSLOT", 5, "IMPORTING", owner.View.Id);
        world.Write(other, world.NewKey(5));
        world.Tell(other, "CLUSTER", "SETSLOT", 5, "STABLE");
        ForgetOwner(world, SlotSet.Of(5));

        world.Run(10);

        Assert.Equal("SlotConflict", world.Condition("Stalled").Reason);
        world.AssertNoKeyLost();
    }

    [Fact]
    public void Nodes_that_disagree_are_looked_at_again_soon()
    {
        var world = ClusterCase.Formed();
        var masters = Enumerable.Range(0, 3).Select(world.Master).OrderBy(master => master.View.ConfigEpoch).ToList();
        var slot = masters[0].View.Slots.First();
        world.Tell(masters[1], "CLUSTER", "SETSLOT", slot, "NODE", masters[2].View.Id);

        var again = world.Pass();

        Assert.InRange(again!.Value, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        Assert.Equal("False", world.Condition("Ready").Status);
        Assert.Equal("True", world.Condition("Reconciling").Status);
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>It owns them from now on, whatever others say.</summary>
    static void Claim(ClusterCase world, ServerProcess server, SlotSet slots)
    {
        world.Tell(server, "CLUSTER", "DELSLOTSRANGE", slots.First(), slots.First() + slots.Count - 1);
        world.Tell(server, "CLUSTER", "ADDSLOTSRANGE", slots.First(), slots.First() + slots.Count - 1);
    }

    /// <summary>All servers are told that the slots have no owner.</summary>
    static void ForgetOwner(ClusterCase world, SlotSet slots)
    {
        foreach (var server in world.Servers.OrderByDescending(server => server.View.Slots.Overlaps(slots)))
        {
            world.Tell(server, "CLUSTER", "DELSLOTSRANGE", slots.First(), slots.First() + slots.Count - 1);
        }
    }

    /// <summary>The first two masters have one epoch, and do not hear each other.</summary>
    static ClusterCase WithUnsettledEpochs()
    {
        var world = ClusterCase.Formed();
        var (one, other, third) = (world.Master(0), world.Master(1), world.Master(2));
        world.Wait(60);
        world.Network.Cut(one.Address, other.Address);
        ShareEpoch(world);
        world.WaitUntil(() => third.View.CurrentEpoch == one.View.ConfigEpoch);
        world.Tell(third, "CLUSTER", "BUMPEPOCH");
        world.WaitUntil(() => one.View.CurrentEpoch == third.View.ConfigEpoch && other.View.CurrentEpoch == third.View.ConfigEpoch);
        return world;
    }

    /// <summary>Of two masters with one epoch, that with the lower node ID gets another.</summary>
    static (ServerProcess Master, ServerProcess Replica) FindShardToRaise(ClusterCase world)
    {
        var shard = world.Master(0).View.Id < world.Master(1).View.Id ? 0 : 1;
        return (world.Master(shard), world.Replica(shard));
    }

    /// <summary>Two masters that do not hear each other are told to take the next epoch.</summary>
    static void ShareEpoch(ClusterCase world)
    {
        world.Tell(world.Master(0), "CLUSTER", "BUMPEPOCH");
        world.Tell(world.Master(1), "CLUSTER", "BUMPEPOCH");
        Assert.Equal(world.Master(0).View.ConfigEpoch, world.Master(1).View.ConfigEpoch);
    }
}
