using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Containers;
using Slotwise.Simulation.Kubernetes.Control;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>An operator with other scripts is installed over a running cluster.</summary>
public sealed class ScriptUpgradeTests
{
    /// <summary>Longer than kubelets take to update files and to act on a liveness probe that fails.</summary>
    const int Watched = 240;

    static readonly string Map = ClusterNames.ConfigMap(ClusterCase.Key.Name);

    static readonly PodScripts Mended = Changed("# mended\n", ConfigMaps.ProbeScript);

    public static TheoryData<string> Scripts =>
        [ConfigMaps.StartScript, ConfigMaps.ProbeScript, ConfigMaps.PreStopScript];

    [Fact]
    public void Broken_scripts_reach_no_pod_that_runs_restarts_or_is_deleted_or_added()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        var before = roll.Uids;

        world.Scripts = Broken(ConfigMaps.QueryScript);
        world.Run(Watched);
        Assert.Empty(roll.Replaced(before));
        Assert.All(Pods(world), pod => Assert.Equal(0, pod.Status!.ContainerStatuses![0].RestartCount));

        world.Master(0).Kill();
        world.Run(30);
        world.Settle();
        Array.ForEach([.. before.Keys], pod => world.Delete<V1Pod>(pod));
        world.RunUntil(() => roll.Replaced(before).Count() == 2, within: 120);
        world.Settle();
        world.Change(spec => spec with { Shards = 2, ReplicasPerShard = 2 });
        world.Settle();

        world.AssertShape(2, 2);
        world.AssertNoKeyLost();
    }

    [Theory]
    [MemberData(nameof(Scripts))]
    public void A_roll_stops_at_one_replica_and_a_mended_operator_finishes_it(string script)
    {
        var roll = new Roll(2, 1);
        var world = roll.World;
        var masters = new[] { world.Master(0), world.Master(1) };
        var before = roll.Uids;
        world.CrashAtEveryWrite();

        world.Scripts = Broken(script);
        roll.SetImage(Roll.New);
        world.Run(Watched);

        Assert.Single(roll.Replaced(before));
        Assert.Equal(masters, [world.Master(0), world.Master(1)]);
        world.AssertServed();

        world.Scripts = Mended;
        world.Settle();

        roll.AssertRolled(2, 1, Roll.New);
        AssertAllRun(world, Mended);
        Assert.Equal([0, 2], ScriptSet.ReadAll(world.Caches.ConfigMaps.List().Single(), Mended).Select(s => s.Number));
    }

    [Theory]
    [MemberData(nameof(Scripts))]
    public void A_canary_returns_to_the_scripts_that_worked_by_itself(string script)
    {
        var roll = new Roll(2, 1);
        var (world, before) = (roll.World, roll.Uids);
        world.LongestPause = 10;
        world.Scripts = Broken(script);
        roll.SetImage(Roll.New);

        world.RunUntil(() => roll.Ended.Count == 2 && world.Condition("ReplicasInSync").Status == "True", within: 900);
        world.RunUntil(() => Pods(world).Count(Conditions.IsReady) == before.Count);

        Assert.Single(roll.Replaced(before));
        AssertAllRun(world, ConfigMaps.Scripts);
        Assert.Contains("The update is rolled back", world.Condition("Stalled").Message);
    }

    [Theory]
    [MemberData(nameof(Scripts))]
    public void A_change_that_is_taken_back_returns_to_the_scripts_that_worked(string script)
    {
        var roll = new Roll(2, 1);
        var before = roll.Uids;
        roll.World.Scripts = Broken(script);
        roll.SetImage(Roll.New);
        roll.World.Run(60);

        roll.SetImage(Roll.Old);
        roll.World.Settle();

        Assert.Single(roll.Replaced(before));
        roll.AssertRolled(2, 1, Roll.Old);
    }

    [Fact]
    public void New_scripts_take_effect_with_a_restart_and_stay_under_the_next_operator()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        world.Scripts = Mended;
        world.Settle();
        AssertAllRun(world, ConfigMaps.Scripts);

        world.Annotate(RedisClusterAnnotations.Restart.Name, "now");
        world.Run(5);
        world.Settle();
        AssertAllRun(world, Mended);

        var servers = world.Servers;
        world.Scripts = Broken(ConfigMaps.QueryScript);
        world.Settle();
        var writes = world.Writes;
        world.Run(Watched);

        Assert.Equal(writes, world.Writes);
        Assert.Equal(servers, world.Servers);
        roll.AssertRolled(1, 1, Roll.Old);
    }

    [Theory]
    [MemberData(nameof(Scripts))]
    public void A_cluster_that_a_broken_operator_created_is_mended_by_the_next_one(string script)
    {
        var world = new ClusterCase { Scripts = Broken(script) };
        world.Create(ClusterCase.NewCluster(2, 1));
        world.Run(Watched);
        Assert.False(world.IsSettled);

        world.Scripts = Mended;
        world.Settle();

        world.AssertShape(2, 1);
        AssertAllRun(world, Mended);
    }

    [Fact]
    public void An_outage_of_all_pods_does_not_let_broken_scripts_in()
    {
        var roll = new Roll(1, 1, hasVolumes: true);
        var world = roll.World;
        world.Cordon();
        Array.ForEach([.. roll.Uids.Keys], pod => world.Delete<V1Pod>(pod));
        world.WaitUntil(() => world.Servers.Count == 0, within: 120);

        world.Scripts = Broken(ConfigMaps.StartScript);
        world.Run(60);
        world.Cordon(false);
        world.Settle();

        world.AssertShape(1, 1);
    }

    [Fact]
    public void Scripts_that_were_edited_or_deleted_are_written_again_without_a_restart()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        world.Scripts = Mended;
        roll.SetImage(Roll.New);
        world.Settle();
        var servers = world.Servers;

        var edit = new JsonObject { [ScriptSet.KeyOf(1, ConfigMaps.ProbeScript)] = StartFiles.Fault };
        world.Patch<V1ConfigMap>(Map, new JsonObject { ["data"] = edit }.ToJsonString());
        world.Settle();
        AssertAllRun(world, Mended);
        world.Delete<V1ConfigMap>(Map);
        world.Run(Watched);

        AssertAllRun(world, Mended);
        Assert.Equal(servers, world.Servers);
    }

    static PodScripts Broken(string script) => Changed(StartFiles.Fault, script);

    static PodScripts Changed(string firstLine, string script) =>
        new(new(ConfigMaps.Scripts.Files.ToDictionary(), StringComparer.Ordinal)
        {
            [script] = firstLine + ConfigMaps.Scripts.Files[script],
        });

    static IReadOnlyList<V1Pod> Pods(ClusterCase world) => world.Caches.Pods.List();

    static void AssertAllRun(ClusterCase world, PodScripts scripts)
    {
        var data = world.Caches.ConfigMaps.List().Single().Data!;
        Assert.All(Pods(world), pod => Assert.All(scripts.Files, file =>
            Assert.Equal(file.Value, data[ScriptSet.KeyOf(PodTemplates.ScriptSetOf(pod.Metadata), file.Key)])));
    }
}
