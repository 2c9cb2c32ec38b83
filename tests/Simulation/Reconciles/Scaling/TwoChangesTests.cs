using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Reconciles.Capacity;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Testing;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Two changes in one commit, and their revert halfway, never block each other (laws 8 and 20).</summary>
public sealed class TwoChangesTests
{
    const string NewImage = "redis:8.0";

    /// <summary>The 200 keys take 500 MiB: they fit four shards of 256Mi or two of 768Mi, but not two of 256Mi.</summary>
    const int KeySize = 5 << 19;

    static readonly int FirstSeed = Sample.Seed;

    static readonly (string Name, Func<RedisClusterSpec, RedisClusterSpec> Apply)[][] Fields =
    [
        [("more shards", spec => spec with { Shards = 3 }), ("fewer shards", spec => spec with { Shards = 1 })],
        [
            ("more replicas", spec => spec with { ReplicasPerShard = 2 }),
            ("fewer replicas", spec => spec with { ReplicasPerShard = spec.Storage is null ? 1 : 0 }),
        ],
        [("Redis 8", spec => spec with { Image = NewImage }), ("Valkey", spec => spec with { Image = "valkey:9.1" })],
        [("more memory", spec => WithMemory(spec, "1Gi")), ("less memory", spec => WithMemory(spec, "256Mi"))],
        [
            ("large volumes", spec => spec with { Storage = new() { Size = "2Gi" } }),
            ("small volumes", spec => spec with { Storage = new() { Size = "512Mi" } }),
        ],
    ];

    [Theory]
    [InlineData(4, 2, true)]
    [InlineData(4, 2, false)]
    [InlineData(2, 4, true)]
    [InlineData(2, 4, false)]
    public void Shards_and_their_memory_change_in_one_commit(int from, int to, bool resizesInPlace)
    {
        var world = Filled(from, resizesInPlace);

        world.Change(spec => Sized(spec, to));

        Finish(world, to);
    }

    /// <param name="moved">How many slots shard 0 has gained or lost when the user reverts.</param>
    [Theory]
    [InlineData(4, 2, 1, true)]
    [InlineData(4, 2, 4096, true)]
    [InlineData(4, 2, 4096, false)]
    [InlineData(2, 4, 1, true)]
    [InlineData(2, 4, 4096, false)]
    public void Both_are_reverted_halfway(int from, int to, int moved, bool resizesInPlace)
    {
        var world = Filled(from, resizesInPlace);
        world.Change(spec => Sized(spec, to));
        world.RunUntil(() => Math.Abs(world.Master(0).View.Slots.Count - (16384 / from)) >= moved, within: 600);

        world.Change(spec => Sized(spec, from));

        Finish(world, from);
    }

    [Fact]
    public void A_small_shard_that_is_wanted_again_is_enlarged_in_place()
    {
        var world = Filled(4, resizesInPlace: true);
        var servers = world.Servers;
        world.Change(spec => Sized(spec, 2));
        world.RunUntil(() => world.Master(0).View.Slots.Count == 8192, within: 600);

        world.Change(spec => spec with { Shards = 3 });

        Finish(world, 3);
        Assert.Equal(servers.Take(6), world.Servers);
    }

    [Fact]
    public void A_small_server_that_restarts_gets_the_maxmemory_of_its_own_pod()
    {
        var world = Filled(4, resizesInPlace: true);
        world.Change(spec => Sized(spec, 2));
        world.RunUntil(() => world.Master(0).Config.MaxMemory == 576 << 20);
        world.Pass();
        var name = world.Replica(3).Name;
        world.Wait(120);
        world.End(world.Server(name));
        world.WaitUntil(() => world.Servers.Any(server => server.Name == name && server.View.IsInSync));
        Assert.Equal(576 << 20, world.Server(name).Config.MaxMemory);

        world.Pass();

        Assert.Equal(192 << 20, world.Server(name).Config.MaxMemory);
        Finish(world, 2);
    }

    [Fact]
    public void A_scale_in_that_needs_a_paused_resize_is_stalled_until_it_is_resumed()
    {
        var world = Filled(4, resizesInPlace: true);

        world.Change(spec => Sized(spec, 2) with { Update = new() { Paused = true } });
        world.Run(10);

        Assert.Equal("UpdatePaused", world.Condition("Stalled").Reason);
        world.Change(spec => spec with { Update = new() });
        Finish(world, 2);
    }

    [Theory]
    [InlineData(4, 2, "300Mi")]
    [InlineData(2, 3, "128Mi")]
    public void Keys_that_do_not_fit_after_both_changes_are_refused(int from, int to, string memory)
    {
        var world = Filled(from, resizesInPlace: true);

        world.Change(spec => WithMemory(spec, memory) with { Shards = to });
        world.Run(60);

        Assert.Equal("InsufficientMemory", world.Condition("Stalled").Reason);
        world.AssertServed();
    }

    /// <summary>
    /// The seed draws two fields, their new values, and whether and when they are reverted. Only a downgrade and the
    /// removal of volumes cannot be reverted; a change that needs a replica gets one when the status asks for it.
    /// </summary>
    [Theory]
    [InlineData(0, 4)]
    [InlineData(4, 100, Traits = ["Suite", "Long"])]
    public void Any_two_changes_finish_and_so_does_their_revert(int first, int seeds)
    {
        foreach (var seed in Enumerable.Range(FirstSeed + first, seeds))
        {
            ChangeTwoFields(seed);
        }
    }

    /// <summary>The StatefulSet of shard 0 is recreated just as its records of a scale-in are removed.</summary>
    [Fact]
    public void More_shards_and_larger_volumes_are_reverted_while_a_StatefulSet_is_recreated() => ChangeTwoFields(4744);

    [Fact]
    public void A_newer_image_is_reverted_before_its_first_pod_with_a_volume_has_joined() => ChangeTwoFields(4826);

    static void ChangeTwoFields(int seed)
    {
        var random = new Random(seed);
        var changes = Fields.OrderBy(_ => random.Next()).Take(2).Select(field => field[random.Next(2)]).ToList();
        var (hasVolumes, replicas, resizesInPlace) = (random.Next(2) == 0, random.Next(1, 3), random.Next(2) == 0);
        int? revertAfter = random.Next(3) == 0 ? null : random.Next(60);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"seed {seed}: {changes[0].Name} and {changes[1].Name}, reverted after {revertAfter} s; "
            + $"volumes {hasVolumes}, {replicas} replicas, in place {resizesInPlace}");
        var world = MixedVersionTests.Watched(
            2, "redis:7.0", replicas, spec => WithMemory(hasVolumes ? ClusterCase.WithVolumes(spec) : spec, "512Mi"));
        world.Kubernetes.Store.CanResize = resizesInPlace ? _ => true : null;
        var before = world.Cluster.Spec;
        var after = changes[1].Apply(changes[0].Apply(before));

        world.Change(_ => after);
        if (revertAfter is { } seconds)
        {
            world.Run(seconds);
            world.Change(_ => before with { Storage = before.Storage ?? after.Storage });
        }

        FollowAdvice(world, after.Image);

        world.AssertWhole(world.Cluster.Spec.Shards, world.Cluster.Spec.ReplicasPerShard);
        AssertSpecIsInEffect(world);
    }

    static void FollowAdvice(ClusterCase world, string newImage)
    {
        world.Pass();
        for (var advice = 0; advice < 2; advice++)
        {
            world.RunUntil(() => world.IsSettled || world.Condition("Stalled").Status == "True", within: 1200);
            world.Change(spec => world.Condition("Stalled").Reason switch
            {
                "DowngradeRefused" or "TargetTooOld" => spec with { Image = newImage },
                "WouldLoseKeys" => spec with { ReplicasPerShard = 1 },
                "NotStalled" => spec,
                _ => throw new InvalidOperationException(
                    $"{world.Condition("Stalled")}\n{string.Join('\n', world.Simulator.Trace.Lines.TakeLast(200))}"),
            });
            world.Pass();
        }

        world.Settle();
    }

    static RedisClusterSpec WithMemory(RedisClusterSpec spec, string limit) =>
        spec with { Resources = Tenants.Limit(limit) };

    static RedisClusterSpec Sized(RedisClusterSpec spec, int shards) =>
        WithMemory(spec, shards == 2 ? "768Mi" : "256Mi") with { Shards = shards };

    static ClusterCase Filled(int shards, bool resizesInPlace)
    {
        var world = new ClusterCase();
        world.Kubernetes.Store.CanResize = resizesInPlace ? _ => true : null;
        world.Form(ClusterCase.NewCluster(shards, 1, spec => Sized(spec, shards)));
        world.Fill(200);
        world.Enlarge(KeySize);
        world.Run(15);
        return world;
    }

    /// <summary>Waits for the end of both changes. Meanwhile, nothing is stalled and no server is full.</summary>
    static void Finish(ClusterCase world, int shards)
    {
        world.Pass();
        world.RunUntil(
            () =>
            {
                Assert.False(world.Condition("Stalled").Status == "True", world.Condition("Stalled").Message);
                Assert.DoesNotContain(world.Servers, one => one.View.IsMaster && IsAtRisk(world, one));
                return world.IsSettled;
            },
            within: 1200);
        world.Settle();
        world.AssertShape(shards, 1);
        AssertSpecIsInEffect(world);
    }

    static bool IsAtRisk(ClusterCase world, ServerProcess server) =>
        server.View.Keys.Bytes > server.Config.MaxMemory
        || (!server.View.Slots.IsEmpty && server.Config.MaxMemory > LimitOf(world, server));

    static decimal? LimitOf(ClusterCase world, ServerProcess server) =>
        RedisConfig.MemoryLimit(Roll.RedisOf(world.Pod(server.Name)).Resources);

    static void AssertSpecIsInEffect(ClusterCase world)
    {
        var spec = world.Cluster.Spec;
        var limit = RedisConfig.MemoryLimit(spec.Resources);
        Assert.All(world.Servers, server => Assert.Equal(
            (spec.Image, limit, RedisConfig.MaxMemory(spec, limit)),
            (Roll.ImageOf(world.Pod(server.Name)), LimitOf(world, server), server.Config.MaxMemory)));
    }
}
