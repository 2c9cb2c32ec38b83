using System.Text;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Mutants;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Features.Tests;

/// <summary>Every world also ends with a minute in which the operator may write nothing.</summary>
public sealed class ArchiverWorldTests
{
    const string Backup = "\"backup\":" + """{"store":{"s3":{"bucket":"all"}},"continuous":{"enabled":true}}""";

    [Fact]
    [Trait("Suite", "Long")]
    public void A_new_image_a_deleted_pod_a_new_operator_and_a_new_password_leave_no_gap()
    {
        var world = WorldWith("""
            at 40 patch-resource {"spec":{"backup":{"job":{"image":"slotwise:2"}}}}
            at 80 lose-workers pods
            at 120 crash-operator 5s
            """);
        At(world, 110, () =>
        {
            var secret = SecretOf(world, "credentials");
            var data = secret.Data!.ToDictionary();
            data["archiver-password"] = Encoding.UTF8.GetBytes("another");
            world.Kubernetes.Store.Write(secret with { Data = data });
        });

        Run(world);

        Assert.Null(Assert.Single(world.Cluster!.Status!.History!.Ranges!).To);
        Assert.Equal("another", Credentials.Read(SecretOf(world, "archiver"), Credentials.ArchiverUser));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Without_a_store_the_cluster_is_repaired_grows_and_gets_TLS_and_the_archiver_follows()
    {
        var world = WorldWith("""
            at 30 fail-store 100s
            at 40 kill-process 0-0
            at 50 patch-resource {"spec":{"shards":2}}
            at 130 change-certificate first
            at 130 patch-resource {"spec":{"tls":{"secretName":"certificate","clientCertificates":"Required"}}}
            """);
        (bool, int, string?) meanwhile = default;
        At(world, 125, () =>
            meanwhile = (world.IsStoredReady, world.Servers.Count, world.ConditionOf("Archiving")?.Reason));

        Run(world);

        Assert.Equal((true, 4, "ArchiveBehind"), meanwhile);
        Assert.Equal("True", world.ConditionOf("Archiving")?.Status);
    }

    [Fact]
    public void It_starts_after_a_restore_holds_no_backup_up_and_goes_when_it_is_switched_off()
    {
        var world = WorldWith(
            """
            at 60 back-up first unpinned
            at 100 patch-resource {"spec":{"backup":{"continuous":{"enabled":false}}}}
            """,
            ""","restoreFrom":{"store":{"s3":{"bucket":"all"}},"time":"latest"}""");
        string? backup = null;
        At(world, 95, () => backup = world.BackupResources.Single().Status?.State);

        Run(world);

        Assert.Equal("Completed", backup);
        Assert.True(world.History[0].From >= world.ConditionOf("Restored")!.LastTransitionTime);
        Assert.Null(world.ConditionOf("Archiving"));
        Assert.Null(world.Cluster!.Status!.History);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Random_worlds_whose_archiver_and_Jobs_share_a_PVC_keep_the_laws()
    {
        var worlds = ScenarioGenerator.Draw(FeatureWalk.FirstSeed, 400)
            .Where(world => DrawnFields.Of(world).Contains("spec.backup.continuous"))
            .Where(world => DrawnFields.Of(world).Contains("spec.backup.store.volume"));

        var survey = Survey.Of(worlds, enumeratesCrashes: false);

        var report = SurveyReport.Write(survey, "archivers", TimeSpan.Zero);
        var failures = survey.Failures.Select(failure => $"{failure.Scenario.Seed}: {failure.Violation}");
        Assert.True(survey.Failures.Count == 0, string.Join('\n', failures));
        Assert.Matches(@"writes are archived \| \d+ \| [1-9]", report);
    }

    static RunWorld WorldWith(string incidents, string more = "") =>
        new(FeatureMutants.WorldWith($"features {{{Backup}{more}}}\n{incidents}"), mutant: null, keepsTrace: false);

    static void At(RunWorld world, int second, Action act) => world.Simulator.After(TimeSpan.FromSeconds(second), act);

    static V1Secret SecretOf(RunWorld world, string end) =>
        world.Kubernetes.Store.List<V1Secret>().Single(secret => secret.Metadata.Name!.Split('-')[^1] == end);

    static void Run(RunWorld world)
    {
        world.Run();
        Assert.Null(world.Violation);
        Assert.False(world.Outcome.IsRefused, world.ConditionOf("Stalled")?.Message);
    }
}
