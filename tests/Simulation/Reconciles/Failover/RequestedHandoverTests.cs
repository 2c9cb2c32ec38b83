using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>A user annotates the pod of a replica.</summary>
public sealed class RequestedHandoverTests
{
    [Theory]
    [InlineData(1, 2)]
    [InlineData(3, 1)]
    public void The_named_replica_takes_over_also_there_and_back_again(int shards, int replicas)
    {
        var world = ClusterCase.Formed(shards, replicas);
        var master = world.Master(0).Name;
        var replica = world.Status.Shards[0].Replicas[^1];
        world.LongestPause = 5;

        foreach (var pod in (string[])[replica, master, replica])
        {
            Request(world, pod);
            world.RunUntil(() => world.Master(0).Name == pod, within: 90);
            Assert.False(IsRequested(world, pod));
        }

        world.Settle();
        Assert.Equal(["", "", ""], world.Failovers);
        world.AssertWhole(shards, replicas);
    }

    [Fact]
    public void Requests_for_all_shards_take_turns()
    {
        var world = ClusterCase.Formed();
        var replicas = Enumerable.Range(0, 3).Select(world.Replica).ToList();

        replicas.ForEach(replica => Request(world, replica.Name));

        world.RunUntil(() => replicas.TrueForAll(replica => replica.View.IsMaster));
        Assert.Equal(3, world.Failovers.Count());
    }

    [Theory]
    [InlineData("true", "is not a time")]
    [InlineData("2999-01-01T00:00:00", "is not a time")]
    [InlineData("2999-01-01T00:00:00.5+02:00", "is in the future")]
    [InlineData(null, "is more than 5 minutes old")]
    public void A_wrong_or_stale_request_is_dropped_with_a_warning(string? value, string words)
    {
        var world = ClusterCase.Formed(shards: 1);
        var pod = world.Replica(0).Name;

        Request(world, pod, value);
        world.Wait(value is null ? 301 : 0);
        world.Settle();

        Assert.Empty(world.Failovers);
        Assert.False(IsRequested(world, pod));
        Assert.Contains(words, Assert.Single(world.Events, line => line.StartsWith("Warning FailoverRejected")));
    }

    [Fact]
    public void A_request_on_the_master_does_not_stay_for_later()
    {
        var world = ClusterCase.Formed(shards: 1);

        Request(world, world.Master(0).Name);
        world.Settle();

        Assert.Empty(world.Failovers);
        Assert.False(IsRequested(world, world.Master(0).Name));
    }

    [Fact]
    public void A_request_that_is_withdrawn_after_the_plan_is_not_carried_out()
    {
        var world = ClusterCase.Formed(shards: 1);
        var pod = world.Replica(0).Name;
        Request(world, pod);

        world.Pass(planned: () => Annotate(world, pod, null));

        Assert.Contains(world.ObjectWrites.TakeLast(2), write => write.Kind == "Pod");
        world.Settle();
        Assert.Empty(world.Failovers);
    }

    [Fact]
    public void A_request_stays_open_if_no_server_was_asked()
    {
        var world = ClusterCase.Formed(shards: 1);
        var replica = world.Replica(0);
        var other = new FailoverEntry(replica.View.Id, world.Master(0).View.Id, DateTimeOffset.UnixEpoch);
        Request(world, replica.Name);

        world.Pass(planned: () => world.Patch<V1StatefulSet>(
            "orders-0", $$"""{"metadata": {"annotations": {"slotwise.dev/failover": "{{other}}"} } }"""));

        Assert.Empty(world.Failovers);
        world.RunUntil(() => replica.View.IsMaster);
    }

    [Fact]
    public void A_paused_upgrade_keeps_its_master()
    {
        var world = ClusterCase.Formed(shards: 1);
        var pod = world.Replica(0).Name;
        var uid = world.Pod(pod).Metadata.Uid;
        world.Change(spec => spec with { Image = "redis:7.2" });
        world.RunUntil(() => world.Caches.Pods.List().All(one => one.Metadata.Uid != uid));
        world.Change(spec => spec with { Update = spec.Update with { Paused = true } });

        Request(world, pod);

        world.RunUntil(() => world.Events.Exists(line => line.Contains("run different versions")));
        Assert.Empty(world.Failovers);
    }

    internal static bool IsRequested(ClusterCase world, string pod) =>
        world.Pod(pod).Metadata.Annotations?.ContainsKey(HandoverRequest.Annotation.Name) == true;

    internal static void Request(ClusterCase world, string pod, string? value = null) =>
        Annotate(world, pod, value ?? HandoverRequest.ValueAt(world.Simulator.Time.GetUtcNow()));

    static void Annotate(ClusterCase world, string pod, string? value) => world.Patch<V1Pod>(
        pod, $$"""{"metadata": {"annotations": {{new JsonObject { [HandoverRequest.Annotation.Name] = value }}} } }""");
}
