using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Reconciles.Capacity;

public sealed class ResizeTests
{
    readonly ClusterCase _world = new();

    [Theory]
    [InlineData("512Mi")]
    [InlineData("128Mi")]
    public void No_server_restarts_or_has_too_high_a_maxmemory_under_an_operator_that_dies(string limit)
    {
        Form(_ => true);
        _world.CrashAtEveryWrite();

        Assert.Empty(Resize(Tenants.Limit(limit)));
    }

    [Fact]
    public void A_change_that_is_taken_back_at_any_pass_restarts_nothing()
    {
        Form(_ => true);
        for (var passes = 1; passes < 9; passes++)
        {
            _world.Change(spec => spec with { Resources = Tenants.Limit(passes % 2 == 0 ? "1Gi" : "128Mi") });
            var left = passes;
            _world.RunUntil(() => left-- == 0);

            Assert.Empty(Resize(Tenants.Limit("256Mi")));
        }
    }

    [Fact]
    public void A_tight_limit_reaches_one_replica_before_any_other_server()
    {
        Form(_ => true);
        _world.Enlarge(1 << 20);
        _world.Change(spec => spec with { Resources = Tenants.Limit("180Mi") });

        _world.RunUntil(() => _world.Servers.Any(one => RoomOf(one.Name) < 192 << 20));
        _world.Run(1);

        Assert.False(Assert.Single(_world.Servers, one => RoomOf(one.Name) < 192 << 20).View.IsMaster);
        Assert.Empty(Resize(Tenants.Limit("180Mi")));
    }

    [Fact]
    public void Only_the_pod_on_a_host_without_room_is_replaced()
    {
        Form(pod => pod.Metadata.Name != "orders-1-1");

        Assert.Equal(["orders-1-1"], Resize(Tenants.Limit("512Mi")));
        Assert.Contains(_world.Events, line => line.Contains("orders-1-1 cannot be resized in place: Deferred"));
    }

    [Theory]
    [InlineData("replica", "room", false)]
    [InlineData("replica", "revert", true)]
    [InlineData("master", "revert", false)]
    [InlineData("master", "room", true)]
    [InlineData("only server", "revert", false)]
    public void A_pod_whose_successor_fits_nowhere_is_rolled_back(string role, string remedy, bool dies)
    {
        var (replicas, stuck) = (role == "only server" ? 0 : 1, "");
        Form(pod => pod.Metadata.Name != stuck, replicas);
        stuck = (role == "replica" ? _world.Replica(1) : _world.Master(1)).Name;
        var others = _world.Servers.Where(server => server.Name != stuck).ToList();
        _world.LongestPause = 10;
        _world.Kubernetes.Store.HasRoom = pod => LimitOf(pod) == 256 << 20;
        var before = _world.Servers[0].Config.MaxMemory;
        _world.Writing = () => Assert.All(_world.Servers, one => Assert.Equal(before, one.Config.MaxMemory));
        if (dies)
        {
            _world.CrashAtEveryWrite();
        }

        _world.Change(spec => spec with { Resources = Tenants.Limit("512Mi") });
        for (var attempt = 1; attempt <= 1 + replicas; attempt++)
        {
            _world.RunUntil(() => _world.Servers.Count == others.Count, within: 600);
            _world.RunUntil(() => _world.Servers.Count > others.Count, within: 900);
            _world.Run(30);

            _world.AssertWhole(2, replicas);
            Assert.Equal(256 << 20, LimitOf(_world.Pod(stuck)));
            Assert.Equal("Unschedulable", _world.Condition("Stalled").Reason);
            Assert.Equal(attempt, FailedUpdate.Annotation.Read(_world.Set("orders-1"))!.Attempts);
        }

        _world.Writing = null;
        _world.Kubernetes.Store.HasRoom = _ => true;
        var size = remedy == "room" ? 512 : 256;
        _world.Change(spec => spec with { Resources = Tenants.Limit($"{size}Mi") });
        _world.Settle(within: 1800);

        _world.AssertShape(2, replicas);
        Assert.Empty(others.Except(_world.Servers));
        Assert.All(_world.Caches.Pods.List(), pod => Assert.Equal(size << 20, LimitOf(pod)));
        Assert.All(_world.Servers, one => Assert.InRange(one.Config.MaxMemory - (before * size / 256), -2, 2));
        Assert.DoesNotContain(_world.Caches.StatefulSets.List(), ShardAnnotations.WorkingMemory.IsOn);

        static decimal? LimitOf(V1Pod pod) => RedisConfig.MemoryLimit(pod.Spec!.Containers[0].Resources);
    }

    [Fact]
    public void A_pod_that_finds_no_node_after_a_complete_resize_rolls_nothing_back()
    {
        Form(_ => true);
        Resize(Tenants.Limit("512Mi"));
        _world.LongestPause = 10;
        _world.Kubernetes.Store.HasRoom = _ => false;

        _world.Delete<V1Pod>(_world.Replica(1).Name);
        _world.Run(15 * 60);

        Assert.DoesNotContain(_world.Events, line => line.Contains("UpdateRolledBack"));
        Assert.All(_world.Servers, one => Assert.Equal(384 << 20, one.Config.MaxMemory));
    }

    [Theory]
    [InlineData(false, null, "before Kubernetes 1.33")]
    [InlineData(true, "1", "the QoS class changes to Guaranteed")]
    public void Otherwise_the_pods_are_replaced_and_the_status_says_why(bool canResize, string? cpu, string why)
    {
        Form(canResize ? _ => true : null);
        var resources = cpu is null
            ? Tenants.Limit("1Gi")
            : new() { Limits = new Dictionary<string, Quantity> { ["memory"] = "256Mi", ["cpu"] = cpu } };

        Assert.Equal(4, Resize(resources).Count);
        Assert.Contains(_world.ObjectWrites, write => write.Subresource == "status" && $"{write.Body}".Contains(why));
    }

    [Fact]
    public void Neither_a_limit_below_the_keys_nor_one_that_admission_refuses_touches_a_server()
    {
        Form(_ => true);
        _world.Enlarge(1 << 20);
        var servers = _world.Servers;
        _world.Change(spec => spec with { Resources = Tenants.Limit("100Mi") });
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "InsufficientMemory");
        _world.Kubernetes.Store.PodPolicy = _ => Refusal.Forbidden("too large");
        _world.Change(spec => spec with { Resources = Tenants.Limit("1Gi") });
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "PodRefused");

        Resize(Tenants.Limit("256Mi"));

        Assert.Equal(servers, _world.Servers);
    }

    void Form(Func<V1Pod, bool>? canResize, int replicas = 1)
    {
        _world.Kubernetes.Store.CanResize = canResize;
        _world.Form(ClusterCase.NewCluster(2, replicas, spec =>
            (replicas == 0 ? ClusterCase.WithVolumes(spec) : spec) with { Resources = Tenants.Limit("256Mi") }));
        _world.Fill(200);
        _world.Run(15);
        _world.Writing = () => Assert.DoesNotContain(_world.Servers, one => one.Config.MaxMemory > RoomOf(one.Name));
    }

    decimal? RoomOf(string pod) =>
        new[] { _world.Pod(pod).Spec!.Containers[0].Resources, _world.Pod(pod).Status!.ContainerStatuses?[0].Resources }
            .Min(RedisConfig.MemoryLimit) * 0.75m;

    /// <returns>The pods whose servers have restarted.</returns>
    List<string> Resize(V1ResourceRequirements resources)
    {
        var before = _world.Servers;
        _world.Change(spec => spec with { Resources = resources });
        _world.Settle();
        _world.AssertShape(2, 1);
        var wanted = RedisConfig.MemoryLimit(resources) * 0.75m;
        Assert.All(_world.Servers, one => Assert.Equal((wanted, wanted), (one.Config.MaxMemory, RoomOf(one.Name))));
        return [.. _world.Servers.Except(before).Select(server => server.Name)];
    }
}
