using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Mutants;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Canaries;

/// <summary>Law 14. Every pass is that of a new operator, which remembers nothing.</summary>
public sealed class CanaryTests
{
    const string Samples = FatalValues.Directive;
    const string Map = "orders-config";

    [Theory]
    [InlineData("rules", "spec.users[app].rules", false)]
    [InlineData("rules", "spec.users[app].rules", true)]
    [InlineData("directive", "spec.config.maxmemory-samples", false)]
    [InlineData("directive", "spec.config.maxmemory-samples", true)]
    [InlineData("certificate", "spec.tls (the certificate)", false)]
    [InlineData("certificate", "spec.tls (the certificate)", true)]
    public void A_fatal_value_ends_one_replica_once_and_can_be_corrected(string kind, string field, bool dies)
    {
        var roll = new Roll(2, 1);
        var (world, harmed) = (roll.World, roll.WatchHarm());
        Give(world, kind, isFatal: false);
        world.Settle();
        if (dies)
        {
            world.CrashAtEveryWrite();
        }

        Give(world, kind, isFatal: true);
        world.Run(kind == "certificate" ? 120 : 40);

        Assert.Equal(["replica"], harmed);
        Assert.Equal(("True", "HarmfulChange"), (world.Condition("Stalled").Status, world.Condition("Stalled").Reason));
        Assert.StartsWith(field, world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Contains("=== ASSERTION FAILED ===", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("True", world.Condition("Ready").Status);
        Assert.Contains(world.Events, line => line.StartsWith("Warning HarmfulChange", StringComparison.Ordinal));

        // Neither another change of the spec nor a restart from the files brings the value back.
        world.Change(spec => spec with { Update = new() { MaxParallelShards = 2 } });
        world.End(world.Replica(0));
        world.Run(20);
        Assert.Equal(["replica"], harmed);

        Give(world, kind, isFatal: false);
        world.Settle();
        Assert.Equal("False", world.Condition("Stalled").Status);
        Assert.Null(Notes(world));
        world.AssertShape(2, 1);
    }

    [Fact]
    public void A_value_that_makes_a_server_hang_has_failed()
    {
        var roll = new Roll(1, 1);
        var (world, harmed) = (roll.World, roll.WatchHarm());

        world.SetDirective(Samples, $"{FatalValues.Hangs}");
        world.Run(150);

        Assert.Equal(["replica"], harmed);
        Assert.Equal("HarmfulChange", world.Condition("Stalled").Reason);
        world.AssertShape(1, 1);
    }

    [Fact]
    public void A_value_that_blocks_its_server_for_long_is_taken_back()
    {
        var world = new Roll(1, 1).World;
        var replica = world.Replica(0);
        world.SetDirective("hz", "20");
        world.RunUntil(() => replica.Has("hz", "20"));

        world.Hang(replica);
        world.Run(15);
        world.Hang(replica, isHanging: false);
        world.Run(30);

        Assert.Contains("did not answer for", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.All(world.Servers, server => Assert.True(server.Has("hz", "10")));

        // As the message says for a value that was not the cause.
        world.Patch<V1ConfigMap>(Map, """{"metadata":{"annotations":{"slotwise.dev/trials":null}}}""");
        world.Run(10);
        Assert.All(world.Servers, server => Assert.True(server.Has("hz", "20")));
    }

    [Fact]
    public void No_second_server_gets_a_value_while_the_first_is_silent()
    {
        var world = new Roll(2, 1).World;
        world.SetDirective("hz", "20");
        world.Run(1);
        var first = Assert.Single(world.Servers, server => server.Has("hz", "20"));
        Assert.Equal(("False", "TryingChange"), (world.Condition("Ready").Status, world.Condition("Ready").Reason));

        world.Hide(first);
        world.Run(60);
        Assert.Single(world.Servers, server => server.Has("hz", "20"));

        world.Network.MendAll();
        world.Settle();
        Assert.All(world.Servers, server => Assert.True(server.Has("hz", "20")));
    }

    [Theory]
    [InlineData("evicted")]
    [InlineData("host rebooted")]
    [InlineData("host lost")]
    public void A_trial_that_is_interrupted_is_repeated(string how)
    {
        var world = new Roll(2, 1, hosts: 6).World;
        world.SetDirective("hz", "20");
        world.Run(1);
        var first = Assert.Single(world.Servers, server => server.Has("hz", "20"));

        if (how == "evicted")
        {
            world.Delete<V1Pod>(first.Name);
        }
        else
        {
            var host = world.HostOf(first.Name);
            host.TurnOff();
            world.Run(how == "host lost" ? 130 : 10);
            host.TurnOn();
        }

        world.Settle();

        Assert.All(world.Servers, server => Assert.True(server.Has("hz", "20")));
        Assert.DoesNotContain(world.Events, line => line.Contains("HarmfulChange", StringComparison.Ordinal));
    }

    [Fact]
    public void A_master_tries_nothing_while_its_replica_is_away()
    {
        var world = new Roll(1, 1).World;
        world.Hide(world.Replica(0));

        world.SetDirective("hz", "20");
        world.Run(30);

        Assert.DoesNotContain(world.Servers, server => server.Has("hz", "20"));
        Assert.Contains("on a replica first", world.Condition("Reconciling").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_replicas_one_master_tries_and_the_file_stays_clean()
    {
        var roll = new Roll(1, 0, hasVolumes: true);
        var (world, harmed) = (roll.World, roll.WatchHarm());

        world.SetDirective(Samples, $"{FatalValues.Aborts}");
        world.Run(60);

        Assert.Equal(["master"], harmed);
        world.AssertShape(1, 0);
    }

    [Fact]
    public void A_value_that_is_taken_out_during_its_trial_leaves_the_first_server()
    {
        var world = new Roll(1, 1).World;
        world.SetDirective("hz", "20");
        world.Run(1);
        Assert.True(world.Replica(0).Has("hz", "20"));

        world.SetDirective("hz", null);
        world.Settle();

        Assert.All(world.Servers, server => Assert.True(server.Has("hz", "10")));
        Assert.Null(Notes(world));
    }

    [Fact]
    public void A_fatal_directive_is_told_from_those_beside_it()
    {
        var roll = new Roll(1, 1);
        var (world, harmed) = (roll.World, roll.WatchHarm());

        world.Change(spec => spec.With("hz", "20").With(Samples, $"{FatalValues.Aborts}").With("repl-timeout", "70"));
        world.Run(60);
        Assert.StartsWith($"spec.config.{Samples}:", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.All(world.Servers, server => Assert.True(server.Has("hz", "10")));

        world.SetDirective(Samples, null);
        world.Settle();
        Assert.All(world.Servers, server => Assert.True(server.Has("hz", "20") && server.Has("repl-timeout", "70")));
        Assert.Equal(["replica"], harmed);
    }

    [Fact]
    public void A_quote_in_a_rule_reaches_no_server_and_the_password_changes_all_the_same()
    {
        var roll = new Roll(1, 1, change: spec => spec with { Image = "valkey:9.1" });
        var (world, harmed) = (roll.World, roll.WatchHarm());
        world.SetRules("~* +@read");
        world.Settle();

        world.SetRules("~* +@read +select|0\"");
        world.Patch<V1Secret>(Mistakes.User, """{"data":{"password":"b3RoZXI="}}""");
        world.Run(30);

        Assert.Empty(harmed);
        Assert.Equal("BadUser", world.Condition("Stalled").Reason);
        Assert.Contains("+select|0\" has a quote", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.All(world.Servers, server => Assert.True(server.Users!.LetsIn(Mistakes.User, "other")));
    }

    [Fact]
    public void A_new_cluster_is_Ready_only_with_its_users()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster(1, 1));
        world.SetRules("~* +get");

        world.RunUntil(() => world.Condition("Ready").Status == "True");

        Assert.All(world.Servers, server => Assert.True(server.HasRules("~* +get")));
    }

    [Theory]
    [InlineData("(~a:* +get) (~b:* +set)", "(~a:* +set) (~b:* +get)")]
    [InlineData("~* +@read -get", "~* -get +@read")]
    public void A_server_that_missed_a_change_of_order_gets_it(string before, string after)
    {
        var world = new Roll(2, 1, change: spec => spec with { Image = "redis:8.0" }).World;
        world.SetRules(before);
        world.Settle();
        world.Hide(world.Master(1));
        world.SetRules(after);
        world.Run(10);

        world.Network.MendAll();
        world.Settle();

        Assert.All(world.Servers, server => Assert.True(server.HasRules(after)));
    }

    [Fact]
    public void The_law_finds_both_mutants()
    {
        const string User = """{"name":"app","passwordSecrets":[{"name":"application"}],"rules":"+fatal"}""";
        var scenario = ScenarioText.Read($$$"""
            seed 1
            cluster 1 shards 1 replicas memory redis:7.0 5000ms
            clients 4 keys 300ms
            at 20 change-password password-1
            at 21 patch-resource {"spec":{"users":[{{{User}}}]}}
            at 70 patch-resource {"spec":{"users":[]}}
            """);

        Assert.Null(SimulatedRun.Of(scenario).Violation);
        Assert.All(CanaryMutants.All, mutant =>
            Assert.Contains("law 14", $"{SimulatedRun.Of(scenario, mutant).Violation}", StringComparison.Ordinal));
    }

    static string? Notes(ClusterCase world) => world.Caches.ConfigMaps.Get(ClusterCase.Key with { Name = Map })!
        .Metadata.Annotations!.GetValueOrDefault(CanaryAnnotation.Annotation.Name);

    static void Give(ClusterCase world, string kind, bool isFatal)
    {
        if (kind == "rules")
        {
            world.SetRules(isFatal ? $"~* {FatalValues.Rule}" : "~* +get");
        }
        else if (kind == "directive")
        {
            world.SetDirective(Samples, isFatal ? $"{FatalValues.Aborts}" : "7");
        }
        else
        {
            world.SetCertificate(isFatal ? Certificates.Fatal : Certificates.First);
        }
    }
}
