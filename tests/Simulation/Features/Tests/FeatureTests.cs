using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Entities;
using Slotwise.Simulation.Mutants;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Features.Tests;

public sealed class FeatureTests
{
    [Fact]
    public void Every_field_and_annotation_is_drawn()
    {
        string[] declaredElsewhere = ["accept-findings", "take-over", "start-empty"];
        string[] all =
        [
            .. FieldsOf(typeof(RedisClusterSpec), "spec"),
            .. FieldsOf(typeof(RedisBackupSpec), "RedisBackup"),
            .. FieldsOf(typeof(RedisRestoreSpec), "RedisRestore"),
            .. typeof(RedisClusterAnnotations).GetFields().Select(annotation => $"{annotation.GetValue(null)}"),
            .. declaredElsewhere.Select(name => $"slotwise.dev/{name}"),
        ];

        var drawn = ScenarioGenerator.Draw(FeatureWalk.FirstSeed, 1000).SelectMany(DrawnFields.Of);

        Assert.Contains("spec.modules.load.args", all);
        Assert.Contains("slotwise.dev/restart", all);
        Assert.Empty(all.Except(drawn));
    }

    [Theory]
    [InlineData("roll during a backup", "no update disturbs a Job", "spec.backup: a backup is completed")]
    [InlineData("take half a restore for old keys", "half a restore", "spec.restoreFrom: the restore ends")]
    [InlineData("open a standby that keeps up", "one side", "spec.follow.promote: the cluster is promoted")]
    [InlineData("open a module on its first server", "load its keys", "spec.modules: it has keys")]
    [InlineData("never scale by itself", "has 1 shards and needs 2", "spec.autoscaling: a shard is added")]
    public void A_feature_acts_and_is_counted_and_its_mutant_breaks_a_law(string name, string violation, string effect)
    {
        var mutant = FeatureMutants.All.Single(one => one.Name == name);

        var survey = Survey.Of([mutant.Case!], enumeratesCrashes: false);

        Assert.Empty(survey.Failures.Select(failure => $"{failure.Violation}"));
        Assert.Contains($"| {effect} | 1 | 1 |", SurveyReport.Write(survey, "1", TimeSpan.Zero));
        Assert.Contains(violation, $"{SimulatedRun.Of(mutant.Case!, mutant).Violation}");
    }

    [Theory]
    [InlineData("restore while clients read", "lets clients read while an exact restore writes")]
    [InlineData("open after a cancelled restore", "serves a part of the restored keys")]
    public void A_restore_in_place_keeps_the_laws_that_its_mutant_breaks(string name, string violation)
    {
        var mutant = FeatureMutants.All.Single(one => one.Name == name);

        Assert.Null(SimulatedRun.Of(mutant.Case!).Violation);
        Assert.Contains(violation, $"{SimulatedRun.Of(mutant.Case!, mutant).Violation}");
    }

    [Fact]
    public void Ready_keeps_the_law_that_its_mutant_breaks()
    {
        var mutant = FeatureMutants.All.Single(one => one.Name == "report a change before it is complete");

        Assert.Null(SimulatedRun.Of(mutant.Case!).Violation);
        Assert.Contains("law 24", $"{SimulatedRun.Of(mutant.Case!, mutant).Violation}");
    }

    [Fact]
    public void A_cluster_whose_store_has_no_backup_opens_empty()
    {
        var scenario = FeatureMutants.WorldWith(
            """features {"restoreFrom":{"store":{"volume":{"claimName":"backups"}},"id":"latest","""
            + "\"cluster\":\"newcomer\",\"startEmptyIfNoBackup\":true}}");
        var world = new RunWorld(scenario, mutant: null, keepsTrace: false);

        world.Run();

        Assert.Null(world.Violation);
        Assert.True(world.IsStoredReady);
        Assert.Equal("StartedEmpty", world.ConditionOf("Restored")?.Reason);
    }

    [Fact]
    public void A_recovery_goes_on_once_it_is_approved()
    {
        const string Store = """{"volume":{"claimName":"backups"}}""";
        var scenario = FeatureMutants.WorldWith($$$"""
            features {"backup":{"store":{{{Store}}}},"restoreFrom":{"store":{{{Store}}},"time":"2026-01-12T09:41:07Z"}}
            at 15 annotate approve-recovery
            """);
        var world = new RunWorld(scenario, mutant: null, keepsTrace: false);

        world.Run();

        Assert.Null(world.Violation);
        Assert.True(world.Backups.WasRecoveryApproved);
        Assert.Equal("Restored", world.ConditionOf("Restored")?.Reason);
    }

    [Fact]
    public void A_pinned_backup_that_is_gone_breaks_a_law()
    {
        var scenario = FeatureMutants.WorldWith("""
            features {"backup":{"store":{"volume":{"claimName":"backups"}}}}
            at 15 back-up first pinned
            """);
        var world = new RunWorld(scenario, mutant: null, keepsTrace: false);
        world.Backups.Deleted.Add("backup-1");

        world.Run();

        Assert.Contains("is pinned, and has lost its files", $"{world.Violation}");
    }

    [Fact]
    public void Retention_holds_the_backup_from_before_an_empty_replica_was_promoted()
    {
        var scenario = FeatureMutants.WorldWith("""
            features {"backup":{"store":{"volume":{"claimName":"backups"}},"keep":{"last":1}}}
            at 13 back-up before unpinned
            at 50 kill-process 0-0
            at 50 kill-process 0-1
            at 100 back-up after unpinned
            """);
        var world = new RunWorld(scenario with { Seed = 318 }, mutant: null, keepsTrace: false);

        world.Run();

        Assert.Null(world.Violation);
        Assert.Equal("backup-1", world.Backups.Held);
        Assert.Empty(world.Backups.Deleted);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Worlds_with_a_restore_in_place_keep_the_laws()
    {
        var worlds = ScenarioGenerator.Draw(FeatureWalk.FirstSeed, 150)
            .Where(world => DrawnFields.Of(world).Contains("RedisRestore.cluster"));

        var survey = Survey.Of(worlds, enumeratesCrashes: false);

        var report = SurveyReport.Write(survey, "restores", TimeSpan.Zero);
        TestContext.Current.TestOutputHelper!.WriteLine(report);
        Assert.Empty(survey.Failures.Select(failure => $"{failure.Violation}"));
        Assert.Matches(@"a RedisRestore is completed \| \d+ \| [1-9]", report);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_user_abandons_a_restore_and_accepts_its_half()
    {
        var scenario = FeatureMutants.WorldWith("""
            features {"backup":{"store":{"volume":{"claimName":"backups"}}}}
            at 15 restore {"cluster":"orders","from":{"backup":"earlier"},"mode":"Exact"}
            at 15 annotate accept-half-restore
            """);
        var world = new RunWorld(scenario, mutant: null, keepsTrace: false);

        world.Run();

        Assert.Null(world.Violation);
        Assert.True(RedisClusterAnnotations.AcceptHalfRestore.IsOn(world.Cluster), $"{world.Restore?.Status}");
        Assert.True(world.IsStoredReady);
    }

    /// <summary>A type of Kubernetes counts as one field.</summary>
    static IEnumerable<string> FieldsOf(Type type, string path) =>
        from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
        where type.Assembly == typeof(RedisCluster).Assembly
        where property.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition != JsonIgnoreCondition.Always
        let name = $"{path}.{JsonNamingPolicy.CamelCase.ConvertName(property.Name)}"
        let inner = property.PropertyType.GenericTypeArguments.LastOrDefault() ?? property.PropertyType
        from below in FieldsOf(inner, name).Prepend(name)
        select below;
}
