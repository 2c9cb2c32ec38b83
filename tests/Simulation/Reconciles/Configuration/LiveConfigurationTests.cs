using System.Globalization;
using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Reconciles.Rolling;

namespace Slotwise.Simulation.Reconciles.Configuration;

/// <summary>What servers take while they run is set while they run; what they refuse changes nothing; and what they take only when they start replaces pods.</summary>
public sealed class LiveConfigurationTests
{
    [Fact]
    public void A_live_directive_is_set_on_every_server_and_stands_in_the_file_and_no_pod_is_replaced()
    {
        var roll = new Roll(3, 1);

        Set(roll.World, ("maxmemory-policy", "allkeys-lru"), ("hz", 20));
        roll.World.Settle();

        AssertAll(roll.World, ("maxmemory-policy", "allkeys-lru"), ("hz", "20"));
        Assert.Contains("\nmaxmemory-policy allkeys-lru\n", File(roll.World), StringComparison.Ordinal);
        Assert.Empty(roll.Ended);
        Assert.Single(roll.World.Events, line => line.StartsWith("Normal Configured: set hz, maxmemory-policy on 5 running servers", StringComparison.Ordinal));
    }

    [Fact]
    public void A_setting_of_the_operator_goes_back_to_the_servers_default_and_no_pod_is_replaced()
    {
        var world = ClusterCase.Formed(1, 1, ClusterCase.WithVolumes);
        var servers = world.Servers;
        AssertAll(world, ("repl-diskless-load", "on-empty-db"));

        Set(world, ("appendonly", "no"), ("save", "60 1"));
        world.Settle();

        AssertAll(world, ("repl-diskless-load", "disabled"));
        Assert.DoesNotContain("repl-diskless-load", File(world));
        Assert.Equal(servers, world.Servers);
    }

    [Fact]
    public void Volumes_without_an_append_only_file_get_dumps_and_no_pod_is_replaced()
    {
        var world = ClusterCase.Formed(1, 1, ClusterCase.WithVolumes);
        var servers = world.Servers;
        Set(world, ("appendonly", "no"), ("save", ""));
        world.Settle();
        AssertAll(world, ("save", ""));

        Set(world, ("appendonly", "no"));
        world.Settle();
        AssertAll(world, ("save", "3600 1 300 100 60 10000"), ("stop-writes-on-bgsave-error", "no"));
        Assert.Contains("\nsave 3600 1 300 100 60 10000\n", File(world), StringComparison.Ordinal);

        Set(world);
        world.Settle();
        AssertAll(world, ("appendonly", "yes"), ("save", ""), ("stop-writes-on-bgsave-error", "yes"));
        Assert.Equal(servers, world.Servers);
    }

    [Fact]
    public void A_setting_that_comes_with_a_memory_limit_reaches_the_servers_and_the_file()
    {
        var world = ClusterCase.Formed(1, 1, ClusterCase.WithVolumes);

        world.Change(spec => spec with { Resources = Memory("256Mi") });
        world.Settle();

        AssertAll(world, ("rdbcompression", "no"));
        Assert.Contains("rdbcompression", File(world));
    }

    /// <summary>A container that is restarted in place reads the file.</summary>
    [Theory]
    [InlineData("maxmemory-samples", "many", "argument couldn't be parsed into an integer")]
    [InlineData("maxmemory-policy", "sometimes", "argument(s) must be one of the following")]
    [InlineData("no-such-thing", "1", "Unknown option or number of arguments for CONFIG SET - 'no-such-thing'")]
    public void A_bad_value_changes_nothing_and_the_user_reads_the_servers_own_words(string name, string value, string words)
    {
        var roll = new Roll(3, 1);
        var file = File(roll.World);

        Set(roll.World, ("hz", 20), (name, value));
        roll.World.Run(10);

        Assert.Equal("BadConfig", roll.World.Condition("Stalled").Reason);
        Assert.Contains(words, roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal(file, File(roll.World));
        AssertAll(roll.World, ("hz", "10"));
        Restart(roll.World, roll.World.Replica(1).Name);

        Set(roll.World);
        roll.World.Settle();
        Assert.Equal("False", roll.World.Condition("Stalled").Status);
        Assert.Empty(roll.Ended);
    }

    [Fact]
    public void A_bad_value_keeps_pods_from_being_replaced_no_longer_than_it_takes_to_hear_of_it()
    {
        var roll = new Roll(2, 1);

        roll.World.Change(spec => spec with { Image = Roll.New, Config = With(spec, ("maxmemory-samples", "many")) });
        roll.World.RunUntil(() => roll.World.Caches.Pods.List().All(pod => Roll.ImageOf(pod) == Roll.New), within: 300);

        Assert.Equal("BadConfig", roll.World.Condition("Stalled").Reason);
    }

    [Fact]
    public void What_a_server_takes_only_when_it_starts_replaces_pods_and_stays_out_of_the_file()
    {
        var roll = new Roll(2, 1);

        Set(roll.World, ("databases", 32), ("hz", 20));
        roll.World.Settle();

        AssertAll(roll.World, ("databases", "32"), ("hz", "20"));
        Assert.DoesNotContain("databases", File(roll.World), StringComparison.Ordinal);
        Assert.Equal(4, roll.Ended.Count);
        Assert.Contains(roll.World.Events, line => line.Contains("is replaced: configuration (databases)", StringComparison.Ordinal));

        Set(roll.World);
        roll.World.Settle();
        AssertAll(roll.World, ("databases", "16"), ("hz", "10"));
        Assert.Equal(8, roll.Ended.Count);
        roll.AssertLaws();
    }

    [Fact]
    public void A_bad_value_of_what_a_server_takes_only_when_it_starts_takes_one_replica()
    {
        var roll = new Roll(3, 1);
        var trial = roll.World.Replica(0).Name;

        Set(roll.World, ("databases", "many"));
        roll.World.Run(40);

        Assert.Equal([trial], roll.Ended);
        Assert.Equal("CrashLoopBackOff", roll.World.Condition("Stalled").Reason);
        Assert.Contains("argument couldn't be parsed into an integer", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        Restart(roll.World, roll.World.Replica(1).Name);
        Restart(roll.World, roll.World.Replica(2).Name);

        Set(roll.World);
        roll.World.Settle();
        Assert.All(roll.Ended, pod => Assert.Equal(trial, pod));
        roll.AssertLaws();
    }

    [Fact]
    public void A_directive_that_is_taken_back_is_what_it_was_before()
    {
        var roll = new Roll(2, 1);
        Set(roll.World, ("maxmemory-samples", 9));
        roll.World.Settle();

        Set(roll.World);
        roll.World.Settle();

        AssertAll(roll.World, ("maxmemory-samples", "5"));
        Assert.DoesNotContain("maxmemory-samples", File(roll.World), StringComparison.Ordinal);
        Assert.Empty(roll.Ended);
    }

    /// <summary>Servers that were made with it never said what it is without; they do when they start.</summary>
    [Fact]
    public void A_directive_that_was_there_from_the_beginning_is_taken_back_by_replacing_pods()
    {
        var roll = new Roll(2, 1, change: spec => spec with { Config = With(spec, ("maxmemory-samples", 9), ("appendfsync", "no")) });

        Set(roll.World, ("maxmemory-samples", 9));
        roll.World.Settle();
        AssertAll(roll.World, ("appendfsync", "everysec"));
        Assert.Empty(roll.Ended);

        Set(roll.World);
        roll.World.Settle();
        AssertAll(roll.World, ("maxmemory-samples", "5"));
        Assert.Equal(4, roll.Ended.Count);

        Set(roll.World, ("maxmemory-samples", 7));
        roll.World.Settle();
        AssertAll(roll.World, ("maxmemory-samples", "7"));
        Assert.Equal(4, roll.Ended.Count);
    }

    /// <summary>Switched off while servers run, and there from the beginning.</summary>
    [Theory]
    [InlineData("notify-keyspace-events", "")]
    [InlineData("syslog-ident", "rack 1")]
    public void Servers_start_again_with_a_value_that_needs_quotes(string name, string value)
    {
        var roll = new Roll(1, 1);
        Set(roll.World, ("notify-keyspace-events", "Ex"));
        roll.World.Settle();

        Set(roll.World, (name, value));
        roll.World.Settle();
        Restart(roll.World, roll.World.Replica(0).Name);
        roll.World.Settle();
        AssertAll(roll.World, (name, value));

        var fresh = ClusterCase.Formed(shards: 1, change: spec => spec with { Config = With(spec, (name, value)) });
        AssertAll(fresh, (name, value));
    }

    /// <summary>The first release wrote it without quotes, and with one server nobody is left who could be asked.</summary>
    [Fact]
    public void A_file_of_the_first_release_that_no_server_reads_is_mended()
    {
        var roll = new Roll(1, 0, hasVolumes: true);
        Set(roll.World, ("notify-keyspace-events", ""));
        roll.World.Settle();
        WriteAsOtherRelease(roll.World, File(roll.World).Replace("notify-keyspace-events \"\"", "notify-keyspace-events ", StringComparison.Ordinal));
        roll.World.Master(0).Kill();
        roll.World.Wait(5);
        Assert.Empty(roll.World.Servers);

        roll.World.Settle();

        roll.World.AssertWhole(1, 0);
    }

    /// <summary>Nothing can be tried on a server then; but what a server says that it cannot read is no loss.</summary>
    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public void A_corrected_value_reaches_servers_that_cannot_start_and_nothing_else_does(int shards, int replicas)
    {
        var roll = new Roll(shards, replicas, hasVolumes: true);
        Set(roll.World, ("maxmemory-samples", 9), ("hz", 20));
        roll.World.Settle();
        WriteAsOtherRelease(roll.World, File(roll.World).Replace("maxmemory-samples 9", "maxmemory-samples many", StringComparison.Ordinal));
        roll.World.Change(spec => spec with { Config = With(spec, ("maxmemory-samples", "many"), ("hz", 20)) });
        foreach (var server in roll.World.Servers)
        {
            server.Kill();
        }

        roll.World.Wait(5);
        Assert.Empty(roll.World.Servers);
        roll.World.Run(5);
        Assert.Contains("maxmemory-samples", roll.World.Condition("Ready").Message + roll.World.Condition("Stalled").Message, StringComparison.Ordinal);

        Set(roll.World, ("maxmemory-samples", 7), ("hz", "often"));
        roll.World.RunUntil(() => roll.World.Servers.Count == shards * (1 + replicas) && roll.World.Condition("Stalled").Reason == "BadConfig", within: 600);

        AssertAll(roll.World, ("maxmemory-samples", "7"), ("hz", "20"));
        Set(roll.World, ("maxmemory-samples", 7), ("hz", 30));
        roll.World.Settle();
        roll.World.AssertWhole(shards, replicas);
    }

    /// <summary>Servers change only the classes of clients that are named, so those of different age would differ.</summary>
    [Fact]
    public void Limits_of_one_class_of_clients_leave_the_others_at_their_defaults_on_every_server()
    {
        var roll = new Roll(2, 1);
        Set(roll.World, ("client-output-buffer-limit", "pubsub 64mb 16mb 90"));
        roll.World.Settle();

        Set(roll.World, ("client-output-buffer-limit", "replica 512mb 64mb 60"));
        roll.World.Settle();
        Restart(roll.World, roll.World.Replica(0).Name);
        roll.World.Settle();

        AssertAll(roll.World, ("client-output-buffer-limit", "normal 0 0 0 slave 536870912 67108864 60 pubsub 33554432 8388608 60"));
    }

    /// <summary>Servers repeat some values in other words than they were given.</summary>
    [Theory]
    [InlineData("client-output-buffer-limit", "pubsub 64mb 16mb 90")]
    [InlineData("notify-keyspace-events", "Ex")]
    [InlineData("oom-score-adj", "relative")]
    [InlineData("oom-score-adj-values", "0 200  800")]
    [InlineData("latency-tracking-info-percentiles", "99.90")]
    [InlineData("client-output-buffer-limit", "replica 512mb 64mb 60")]
    [InlineData("maxmemory", "100mb")]
    [InlineData("save", "\"\"")]
    [Trait("Suite", "Long")]
    public void A_value_that_servers_say_in_their_own_words_is_set_once(string name, string value)
    {
        var world = ClusterCase.Formed(shards: 2, change: spec => spec with { Config = With(spec, (name, value)) });

        Set(world);
        world.Settle();
        Set(world, (name, value));
        world.Settle();

        // Directives that follow from this one are set by commands of their own.
        var sets = world.Commands.Where(seen => seen.Command.Name == "CONFIG SET");
        Assert.InRange(sets.Count(seen => seen.Command.ArgumentText(2) != BusBuffers.Directive), 0, 12);
        Assert.InRange(sets.Count(seen => seen.Command.ArgumentText(2) == BusBuffers.Directive), 0, 8);
    }

    [Fact]
    public void A_server_that_somebody_changed_is_put_right()
    {
        var roll = new Roll(2, 1);
        Assert.DoesNotContain(roll.World.Commands, seen => seen.Command.Name == "CONFIG SET");
        var server = roll.World.Replica(1);
        roll.World.Tell(server, "CONFIG", "SET", "cluster-node-timeout", "777");

        roll.World.Settle();

        Assert.Equal("2000", server.Config.Find("cluster-node-timeout"));
        Assert.Single(roll.World.Commands, seen => seen.Command.Name == "CONFIG SET");
    }

    [Fact]
    public void A_file_that_somebody_changed_or_deleted_is_put_right_and_replaces_no_pod()
    {
        var roll = new Roll(2, 1, change: spec => spec with { Config = With(spec, ("databases", 32)) });
        var file = File(roll.World);

        Write(roll.World, new JsonObject { ["data"] = new JsonObject { [ConfigMaps.RedisConfKey] = "maxmemory-samples 3\nhz nonsense\n" + file.Replace("cluster-node-timeout 2000", "cluster-node-timeout 9999", StringComparison.Ordinal) } });
        roll.World.Settle();
        Assert.Equal(file, File(roll.World));

        roll.World.Delete<V1ConfigMap>(ClusterNames.ConfigMap(ClusterCase.Key.Name));
        roll.World.Settle();
        Assert.Equal(file, File(roll.World));
        Assert.Empty(roll.Ended);
    }

    /// <summary>A pod that may use less must do with less from the beginning, and one that may use more may do so when all may.</summary>
    [Theory]
    [InlineData("1Gi", "2Gi")]
    [InlineData("2Gi", "1Gi")]
    [InlineData(null, "1Gi")]
    [InlineData("1Gi", null)]
    public void Maxmemory_follows_the_memory_of_the_smallest_pod(string? from, string? to)
    {
        var roll = new Roll(2, 1, change: spec => spec with { Resources = Memory(from) });
        AssertAll(roll.World, ("maxmemory", MaxMemory(from).ToString(CultureInfo.InvariantCulture)));

        roll.World.Change(spec => spec with { Resources = Memory(to) });
        while (roll.World.Caches.Pods.List().Any(pod => LimitOf(pod) != to))
        {
            roll.World.Run(0.5);
            foreach (var server in roll.World.Servers.Where(server => LimitOf(roll.World.Pod(server.Name)) is not null))
            {
                Assert.InRange(server.Config.MaxMemory, 1, MaxMemory(LimitOf(roll.World.Pod(server.Name))));
            }
        }

        roll.World.Settle();

        AssertAll(roll.World, ("maxmemory", MaxMemory(to).ToString(CultureInfo.InvariantCulture)));
        roll.AssertLaws();
    }

    /// <summary>It is said before the kernel ends a server, which would evict nothing and refuse no write until then.</summary>
    [Theory]
    [InlineData("2gb", "2.0 GiB")]
    [InlineData("0", "no limit")]
    public void Maxmemory_above_the_limit_of_a_pod_is_said_and_not_carried_out(string value, string words)
    {
        var roll = new Roll(1, 1, change: spec => spec with { Resources = Memory("1Gi"), Config = With(spec, ("maxmemory", "700mb")) });
        Assert.Equal("False", roll.World.Condition("Stalled").Status);

        Set(roll.World, ("maxmemory", value));
        roll.World.Run(20);

        AssertAll(roll.World, ("maxmemory", "734003200"));
        Assert.Equal(("MaxMemoryAboveLimit", "True"), (roll.World.Condition("Stalled").Reason, roll.World.Condition("Ready").Status));
        Assert.Contains(words, roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        roll.World.Change(spec => spec with { Resources = Memory("4Gi") });
        roll.World.Settle();
        Assert.Equal(value == "0" ? "True" : "False", roll.World.Condition("Stalled").Status);
    }

    /// <summary>A limit that lacks a digit: servers would evict almost everything within a second, and nothing brings it back.</summary>
    [Theory]
    [InlineData("2Mi", null)]
    [InlineData(null, 20_000)]
    public void No_master_gets_less_memory_than_it_uses(string? limit, int? maxMemory)
    {
        var roll = new Roll(2, 1);

        roll.World.Change(spec => spec with { Resources = Memory(limit), MaxMemoryPercent = 1, Config = maxMemory is { } bytes ? With(spec, ("maxmemory", bytes)) : spec.Config });
        roll.World.Run(20);

        AssertAll(roll.World, ("maxmemory", "0"));
        Assert.Empty(roll.Ended);
        Assert.Equal("InsufficientMemory", roll.World.Condition("Stalled").Reason);
        Assert.Contains("slotwise.dev/allow-eviction=true", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        roll.World.Annotate(RedisClusterAnnotations.AllowEviction.Name, "true");
        roll.World.Run(5);
        Assert.All(roll.World.Servers, server => Assert.NotEqual(0, server.Config.MaxMemory));
    }

    [Fact]
    public void A_crash_at_any_write_leaves_a_file_that_servers_start_from()
    {
        var roll = new Roll(1, 1);
        Set(roll.World, ("maxmemory-samples", 9), ("databases", 32));
        roll.World.CrashAtEveryWrite();
        roll.World.Settle();
        AssertAll(roll.World, ("maxmemory-samples", "9"), ("databases", "32"));

        Set(roll.World, ("databases", 32));
        roll.World.CrashAtEveryWrite();
        roll.World.Settle();

        AssertAll(roll.World, ("maxmemory-samples", "5"));
        Assert.InRange(roll.World.Deaths, 1, 100);
    }

    static void AssertAll(ClusterCase world, params (string Name, string Value)[] directives)
    {
        Assert.NotEmpty(world.Servers);
        Assert.All(world.Servers, server => Assert.All(directives, directive => Assert.Equal(directive.Value, server.Config.Find(directive.Name))));
    }

    static SortedDictionary<string, IntOrString> With(RedisClusterSpec spec, params (string Name, IntOrString Value)[] directives)
    {
        var config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) { ["cluster-node-timeout"] = spec.Config["cluster-node-timeout"] };
        foreach (var (name, value) in directives)
        {
            config[name] = value;
        }

        return config;
    }

    static void Set(ClusterCase world, params (string Name, IntOrString Value)[] directives) => world.Change(spec => spec with { Config = With(spec, directives) });

    /// <summary>The server of a pod ends, and its container starts another one.</summary>
    static void Restart(ClusterCase world, string pod)
    {
        world.End(world.Server(pod));
        world.WaitUntil(() => world.Servers.Any(server => server.Name == pod));
    }

    /// <summary>From which servers start.</summary>
    static string File(ClusterCase world) => world.Caches.ConfigMaps.List().Single().Data![ConfigMaps.RedisConfKey];

    static void WriteAsOtherRelease(ClusterCase world, string text)
    {
        Write(world, new JsonObject { ["data"] = new JsonObject { [ConfigMaps.RedisConfKey] = text }, ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [ObjectApplier.StampAnnotation.Name] = "other" } } });

        // Until pods have it.
        world.Wait(61);
    }

    static void Write(ClusterCase world, JsonObject patch) => world.Patch<V1ConfigMap>(ClusterNames.ConfigMap(ClusterCase.Key.Name), patch.ToJsonString());

    static V1ResourceRequirements Memory(string? limit) => limit is null ? new() : new() { Limits = new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { ["memory"] = limit } };

    static long MaxMemory(string? limit) => limit is null ? 0 : (long)(((Quantity)limit).Amount * 75 / 100);

    static string? LimitOf(V1Pod pod) => Roll.RedisOf(pod).Resources?.Limits is { } limits && limits.TryGetValue("memory", out var limit) ? limit.ToString() : null;
}
