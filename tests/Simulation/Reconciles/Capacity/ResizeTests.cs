using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Reconciles.Capacity;

public sealed class ResizeTests
{
    readonly ClusterCase _world = new();

    [Theory]
    [InlineData("512Mi", false)]
    [InlineData("128Mi", false)]
    [InlineData("512Mi", true)]
    public void No_server_restarts_or_has_too_high_a_maxmemory_under_an_operator_that_dies(string limit, bool isOld)
    {
        _world.IsFirstRelease = isOld;
        Form(_ => true);
        _world.IsFirstRelease = false;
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

    void Form(Func<V1Pod, bool>? canResize)
    {
        _world.Kubernetes.Store.CanResize = canResize;
        _world.Form(ClusterCase.NewCluster(2, 1, spec => spec with { Resources = Tenants.Limit("256Mi") }));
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
