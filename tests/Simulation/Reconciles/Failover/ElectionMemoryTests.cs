using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>Law 13: elections have memory, those that others brought about as well.</summary>
public sealed class ElectionMemoryTests
{
    static readonly string Note = FailoverHistory.Annotation.Name;
    const string Members = "slotwise.dev/members";

    [Fact]
    public void A_change_of_master_that_others_made_is_noted_when_it_is_first_seen()
    {
        var world = ClusterCase.Formed();
        var (former, elected) = (world.Master(0), world.Replica(0));
        Elect(world, elected.Name);

        Assert.StartsWith($"{elected.View.Id} {former.View.Id} ", world.Note("orders-0", Note), StringComparison.Ordinal);
        Assert.Contains($"{elected.View.Id} master", world.Note("orders-0", Members), StringComparison.Ordinal);
        Assert.Null(world.Note("orders-1", Note));
    }

    /// <summary>A process that stood a short time ago would promote itself on its old votes.</summary>
    [Fact]
    public void A_process_that_was_elected_a_short_time_ago_is_not_asked_to_take_over()
    {
        var world = ElectedToAndFro();

        // Of those that stay the one that did not stand, although the other one has the lower ordinal.
        Assert.Equal("orders-0-1", HandOver(world));
    }

    [Fact]
    public void Later_it_is()
    {
        var world = ElectedToAndFro();
        world.Wait(61);

        Assert.Equal("orders-0-0", HandOver(world));
    }

    /// <summary>Elections of which nothing is noted: they may have been a moment before somebody looks.</summary>
    [Fact]
    public void What_nobody_saw_counts_from_when_it_is_first_looked_at()
    {
        var world = ElectedToAndFro();
        world.Wait(61);
        world.Patch<V1StatefulSet>("orders-0", $$"""{"metadata":{"annotations":{"{{Note}}":null,"{{Members}}":null} } }""");

        Assert.Equal("orders-0-1", HandOver(world));
    }

    /// <summary>It would go by its old votes, and its sibling lacks a write. The master's end is proven.</summary>
    [Fact]
    public void The_best_replica_takes_over_without_votes_if_it_stood_a_short_time_ago()
    {
        var world = ElectedToAndFro();
        var (master, lagging) = (world.Server("orders-0-2"), world.Server("orders-0-1"));
        var best = world.Server("orders-0-0");
        var elections = best.View.Elections.Count;
        world.Network.Cut(master.Address, lagging.Address);
        world.Write(master, world.NewKey(master.View.Slots.First()));
        world.Wait(0.1);
        master.Kill();

        world.RunUntil(() => best.View.IsMaster || lagging.View.IsMaster);

        Assert.True(best.View.IsMaster);
        Assert.Equal(elections, best.View.Elections.Count);
        Assert.Contains(world.Events, line => line.Contains("without votes", StringComparison.Ordinal));
    }

    /// <summary>It asked for votes in an epoch in which all had voted; nothing but the count of its messages tells.</summary>
    [Fact]
    public void A_process_that_stood_by_itself_in_vain_is_not_asked_to_take_over()
    {
        var world = ElectedToAndFro();
        world.Wait(61);
        var candidate = world.Server("orders-0-0");
        world.Isolate(candidate);
        world.Tell(world.Replica(1), "CLUSTER", "FAILOVER");
        world.Wait(1);
        world.Tell(candidate, "CLUSTER", "FAILOVER", "FORCE");
        world.Wait(1);
        world.Network.MendAll();
        world.Wait(5);
        Assert.True(world.Server("orders-0-2").View.IsMaster);

        Assert.Equal("orders-0-1", HandOver(world));
        Assert.Contains(" stood=", world.Note("orders-0", Members), StringComparison.Ordinal);
    }

    [Fact]
    public void A_process_from_which_its_master_hears_nothing_is_not_asked_to_take_over()
    {
        var world = ElectedToAndFro();
        world.Wait(61);
        world.Network.Cut(world.Server("orders-0-0").Address, world.Server("orders-0-2").Address);
        world.Wait(30);

        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.Run(20);

        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "CLUSTER FAILOVER" && seen.Process.Name == "orders-0-0");
        world.Network.MendAll();
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>One entry alone would forget the second last.</summary>
    [Fact]
    public void All_failovers_that_matter_are_remembered()
    {
        var world = ElectedToAndFro();

        Assert.Equal(3, world.Note("orders-0", Note)!.Split(", ").Length);
        world.Wait(300);
        Elect(world, "orders-0-1");

        Assert.Single(world.Note("orders-0", Note)!.Split(", "));
    }

    /// <summary>The master is the third pod of its shard, and nobody was elected in its place; the first one stood shortly before it.</summary>
    static ClusterCase ElectedToAndFro()
    {
        var world = ClusterCase.Formed(replicas: 3, hosts: 4, change: spec => spec with { Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) });
        world.Wait(60);
        var first = world.Simulator.Now;
        Elect(world, "orders-0-3");
        Elect(world, "orders-0-0");

        // The third election is about the same master as the first, which the voters remember for 30 s.
        world.WaitUntil(() => world.Simulator.Now - first > TimeSpan.FromSeconds(31));
        Elect(world, "orders-0-2");
        return world;
    }

    static void Elect(ClusterCase world, string pod)
    {
        world.Tell(world.Server(pod), "CLUSTER", "FAILOVER");
        world.WaitUntil(() => world.Server(pod).View.IsMaster);
        world.Settle();
    }

    /// <summary>The master is among the replicas that are to go; who has its slots then.</summary>
    static string HandOver(ClusterCase world)
    {
        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.Settle();
        world.AssertWhole(3, 1);
        return world.Master(0).Name;
    }
}
