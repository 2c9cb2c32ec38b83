using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Telemetry;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Telemetry;

public sealed class ClusterMetricValuesTests
{
    const string Old = "orders-1-0";
    const string New = "orders-1-1";

    static readonly SlotSet Share = SlotPartition.Split(3)[1];

    /// <summary>What passes see after one over a healthy cluster, and the change of master that this counts as.</summary>
    static readonly SortedDictionary<string, (Given[] Passes, MasterChange? Change)> Stories = new(StringComparer.Ordinal)
    {
        ["the roles were swapped"] = ([Swapped()], MasterChange.Handover),
        ["a hook handed over, and its pod is gone"] = ([Terminating(), Swapped().Server(Old, Gone)], MasterChange.Handover),
        ["the process ended"] = ([Healthy().Ended(Old), Swapped().Ended(Old)], MasterChange.ProcessExited),
        ["the process is back as a replica"] = ([Swapped().Server(Old, Restarted)], MasterChange.ProcessExited),
        ["the process came back empty first"] =
            ([Healthy().Server(Old, Restarted), Swapped().Server(Old, Restarted)], MasterChange.ProcessExited),
        ["the pod was deleted by force"] = ([Healthy().Server(Old, Gone), Swapped().Server(Old, Gone)], MasterChange.PodDeleted),
        ["the master hangs"] = ([Healthy().Silent(Old), Swapped().Silent(Old)], MasterChange.Unreachable),
        ["the master handed over and is late once"] = ([Swapped().Silent(Old)], MasterChange.Handover),
        ["the master hung and is back as a replica"] = ([Healthy().Silent(Old), Swapped()], MasterChange.Unreachable),
        ["only the other nodes lost the master"] = ([Swapped().Server(Old, server => server.HasFailed = true)], MasterChange.Unreachable),
        ["the master hung and went on"] = ([Healthy().Silent(Old), Healthy()], null),
        ["the master hung, went on and handed over"] = ([Healthy().Silent(Old), Healthy(), Swapped()], MasterChange.Handover),
        ["the new master is seen twice"] = ([Swapped(), Swapped()], MasterChange.Handover),
    };

    public static TheoryData<string> Names => [.. Stories.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_new_master_is_counted_once_by_its_cause(string story)
    {
        var (passes, change) = Stories[story];

        var figures = passes.Aggregate(Pass(null, Healthy()), (before, given) => Pass(before, given));

        Assert.Equal(Enum.GetValues<MasterChange>().Select(kind => kind == change ? 1 : 0), figures.MasterChanges);
    }

    [Fact]
    public void Keys_that_a_step_sent_are_counted_exactly_and_once()
    {
        var slots = SlotSet.Of([.. Share.Take(1000)]);
        var sent = new StepOutcome(StepResult.Done, "moved") { Moved = new MovedData(slots, Keys: 7, Bytes: 700) };

        var figures = Pass(Pass(Pass(null, Healthy(), sent), Moved(slots)), Moved(slots));

        Assert.Equal((1000, 7, 700), (figures.Moved.Slots, figures.Moved.Keys, figures.Moved.Bytes));
    }

    [Fact]
    public void Slots_that_servers_moved_count_with_their_share_of_the_source()
    {
        var before = Pass(null, Healthy().Server(Old, server => (server.Keys, server.Info["used_memory_dataset"]) = (2 * Share.Count, $"{50 * Share.Count}")));

        var figures = Pass(before, Moved(Share));

        Assert.Equal((Share.Count, 2 * Share.Count, 50 * Share.Count), (figures.Moved.Slots, figures.Moved.Keys, figures.Moved.Bytes));
    }

    [Fact]
    public void A_slot_counts_once_however_a_pass_catches_it()
    {
        var slot = SlotSet.Of(Share.First());
        var ownerless = Healthy().Server(Old, server => server.Slots = Share.Except(slot));
        var shared = Moved(slot).Server(Old, server => server.Slots = Share);

        Assert.All([ownerless, shared], between => Assert.Equal(1, Pass(Pass(Pass(null, Healthy()), between), Moved(slot)).Moved.Slots));
    }

    [Fact]
    public void A_failover_moves_no_slots() => Assert.Equal(0, Pass(Pass(Pass(null, Healthy()), Healthy().Silent(Old)), Swapped()).Moved.Slots);

    [Fact]
    public void Lag_is_that_of_the_slowest_replica_that_has_a_copy()
    {
        var given = Given.Cluster(3, replicas: 3)
            .Server(Old, server => server.Info["master_repl_offset"] = "1000")
            .Server("orders-1-1", server => server.Info["slave_repl_offset"] = "1003")
            .Server("orders-1-2", server => server.Info["slave_repl_offset"] = "900")
            .Server("orders-1-3", server => (server.Info["slave_repl_offset"], server.Info["master_sync_in_progress"]) = ("1", "1"));

        Assert.Equal(100, Pass(null, given).Shards[1].Lag);
    }

    [Fact]
    public void A_master_that_does_not_answer_has_no_figures()
    {
        var healthy = Pass(null, Healthy().Server(Old, server => (server.Info["used_memory"], server.Info["maxmemory"]) = ("5", "9")));
        var silent = Pass(healthy, Healthy().Silent(Old));

        Assert.Equal((5, 9), (healthy.Shards[1].UsedMemory, healthy.Shards[1].MemoryLimit));
        Assert.Equal((null, null, null), (silent.Shards[1].UsedMemory, silent.Shards[1].MemoryLimit, silent.Shards[1].Lag));
    }

    [Fact]
    public void The_clock_runs_from_the_first_pass_that_misses_something_until_it_is_whole()
    {
        var hurt = Pass(Pass(null, Healthy()), Healthy().Silent(New));
        var later = Pass(hurt, Healthy().Silent(New).Observed(observation => observation with { At = Given.Now.AddMinutes(5) }));

        Assert.Equal(Given.Now, later.DegradedSince);
        Assert.Null(Pass(later, Healthy()).DegradedSince);
    }

    [Fact]
    public void A_new_leader_goes_on_with_the_clock_of_the_status()
    {
        var notReady = new V1Condition { Type = Conditions.Ready, Status = "False", LastTransitionTime = Given.Now.AddHours(-1) };
        var given = Healthy().Silent(New).Observed(observation => observation with
        {
            Cluster = observation.Cluster with { Status = new RedisClusterStatus { Conditions = [notReady] } },
        });

        Assert.Equal(Given.Now.AddHours(-1), Pass(null, given).DegradedSince);
    }

    [Fact]
    public void A_later_cluster_of_the_same_name_starts_at_zero()
    {
        var earlier = Pass(Pass(null, Healthy()), Swapped()) with { Uid = "earlier" };

        Assert.All(Pass(earlier, Healthy()).MasterChanges, count => Assert.Equal(0, count));
    }

    static ClusterMetricValues Pass(ClusterMetricValues? before, Given given, params StepOutcome[] outcomes)
    {
        var view = given.Build();
        return ClusterMetricValues.Next(before, view, StatusBuilder.Build(view, Rules.Plan(view), []), outcomes);
    }

    static Given Healthy() => Given.Cluster(3);

    static Given Terminating() => Healthy().Server(Old, server => server.IsTerminating = true);

    static Given Swapped() => Healthy()
        .Server(New, server => (server.Follows, server.Slots, server.Epoch) = (null, Share, 9))
        .Server(Old, server => (server.Follows, server.Slots) = (New, SlotSet.Empty));

    static Given Moved(SlotSet slots) => Healthy()
        .Server(Old, server => server.Slots = server.Slots.Except(slots))
        .Server("orders-0-0", server => server.Slots = server.Slots.Union(slots));

    static void Gone(GivenServer server) => server.Exists = false;

    static void Restarted(GivenServer server)
    {
        var running = new V1ContainerState { Running = new V1ContainerStateRunning { StartedAt = Given.Now } };
        server.Container = new V1ContainerStatus { Name = "redis", RestartCount = 1, State = running };
        server.Info["uptime_in_seconds"] = "1";
    }
}
