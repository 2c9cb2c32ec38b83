using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Reconciles.Capacity;
using Slotwise.Simulation.Redis.Commands;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>A cluster is deleted, and applied again on its volumes with another memory limit.</summary>
public sealed class KeptVolumeTests
{
    const string Refused = "InsufficientMemory";

    readonly ClusterCase _world = new();

    /// <summary>What the fullest master uses.</summary>
    readonly long _used;

    public KeptVolumeTests()
    {
        _world.Kubernetes.Store.CanResize = _ => true;
        _world.Form(ClusterCase.NewCluster(2, 1, spec => WithLimit(spec, 512 << 20)));
        _world.Fill(200);
        _world.Enlarge(1 << 20);
        _world.Run(5);
        _used = _world.Servers.Max(ServerMemory.Used);
        _world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
        _world.WaitUntil(() => _world.Caches.Pods.List().Count == 0, within: 180);
        _world.Wait(5);
    }

    [Theory]
    [InlineData(99, 2)] // A full cache is slightly above its maxmemory.
    [InlineData(120, 2)]
    [InlineData(120, 3)]
    public void Keys_that_fit_get_the_usual_maxmemory(int percent, int shards)
    {
        Recreate(percent, spec => spec with { Shards = shards });

        AssertSettlesWith(percent);
        Assert.DoesNotContain(_world.ObjectWrites, write => $"{write.Body}".Contains(Refused));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Too_low_a_limit_is_refused_until_it_is_raised(bool canResize)
    {
        _world.Kubernetes.Store.CanResize = canResize ? _ => true : null;
        _world.Writing = AssertNothingIsEvicted;
        Recreate(80);
        AwaitRefusal();
        var servers = _world.Servers;

        _world.Change(spec => WithLimit(spec, LimitFor(90)));
        AwaitRefusal();
        _world.Change(spec => WithLimit(spec, LimitFor(110)));

        AssertSettlesWith(110);
        Assert.Equal(canResize, servers.SequenceEqual(_world.Servers));
    }

    [Fact]
    public void The_annotation_accepts_eviction()
    {
        Recreate(80);
        AwaitRefusal();

        _world.Annotate(RedisClusterAnnotations.AllowEviction.Name, "true");

        AssertSettlesWith(80);
    }

    [Fact]
    public void The_users_own_maxmemory_is_checked_too()
    {
        _world.Writing = AssertNothingIsEvicted;
        Recreate(200, spec => WithMaxMemory(spec, 80));
        AwaitRefusal();

        _world.Change(spec => WithMaxMemory(spec, 110));

        AssertSettlesWith(110);
    }

    [Fact]
    public void Keys_that_exceed_the_container_are_reported_until_the_limit_is_raised()
    {
        _world.Writing = AssertNothingIsEvicted;
        Recreate(50);
        _world.RunUntil(() => _world.Caches.StatefulSets.List().Count == 2);
        for (var kills = 0; kills < 8; kills++)
        {
            _world.WaitUntil(() => _world.Servers.Count > 0, within: 180);
            _world.Servers[0].KillForMemory();
        }

        _world.RunUntil(() => _world.Condition("Stalled").Message?.Contains("OOMKilled") == true, within: 5);
        Assert.Equal(Refused, _world.Condition("Stalled").Reason);
        _world.Change(spec => WithLimit(spec, LimitFor(110)));

        AssertSettlesWith(110);
    }

    static RedisClusterSpec WithLimit(RedisClusterSpec spec, long bytes) =>
        ClusterCase.WithVolumes(spec) with { Resources = Tenants.Limit($"{bytes}") };

    RedisClusterSpec WithMaxMemory(RedisClusterSpec spec, int percent) => spec with
    {
        Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal)
        {
            ["maxmemory"] = $"{MaxMemoryFor(percent)}",
        },
    };

    /// <summary>The memory limit that gives a maxmemory of this percentage of what the fullest master uses.</summary>
    long LimitFor(int percent) => _used * percent / 60;

    long MaxMemoryFor(int percent) => LimitFor(percent) * 60 / 100;

    void Recreate(int percent, Func<RedisClusterSpec, RedisClusterSpec>? change = null) => _world.Create(
        ClusterCase.NewCluster(2, 1, spec => WithLimit(change?.Invoke(spec) ?? spec, LimitFor(percent))));

    void AwaitRefusal()
    {
        _world.Run(60);
        Assert.Equal(Refused, _world.Condition("Stalled").Reason);
        Assert.Contains("allow-eviction=true", _world.Condition("Stalled").Message);
    }

    /// <summary>Simulated servers do not evict, so this checks the setting under which a real server would.</summary>
    void AssertNothingIsEvicted() => Assert.DoesNotContain(
        _world.Servers, server => server.Config.MaxMemory > 0 && server.Config.MaxMemory < ServerMemory.Used(server));

    void AssertSettlesWith(int percent)
    {
        _world.Settle();
        _world.AssertShape(_world.Cluster.Spec.Shards, 1);
        _world.AssertNoKeyLost();
        Assert.Equal("False", _world.Condition("Stalled").Status);
        Assert.All(_world.Servers, server => Assert.Equal(MaxMemoryFor(percent), server.Config.MaxMemory));
        var file = _world.Caches.Read(ClusterCase.Key).ConfigMaps.Single().Data![ConfigMaps.RedisConfKey];
        Assert.Equal($"{MaxMemoryFor(percent)}", RedisConfig.Parse(file)["maxmemory"]);
    }
}
