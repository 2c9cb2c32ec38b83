using Slotwise.EndToEnd.Clusters;
using Slotwise.Tools.Tests.Plan;

namespace Slotwise.EndToEnd.Plans;

/// <summary>The property that <c>slotwise plan</c> predicts what <c>kubectl apply</c> then causes.</summary>
public sealed class AgreementTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>The long run is split over several clusters, so that a stuck one hides few edits.</summary>
    const int Parts = 4;

    static readonly int Seed =
        int.TryParse(Environment.GetEnvironmentVariable("SLOTWISE_SEED"), out var seed) ? seed : Random.Shared.Next();

    public static TheoryData<int> AllParts => [.. Enumerable.Range(0, Parts)];

    [Fact]
    [Trait("Suite", "Cluster")]
    public void Every_field_of_the_spec_is_drawn()
    {
        var changes = new SpecChanges(new Random(Seed), "slotwise").DrawAll();

        var drawn = changes.SelectMany(change => change.Edits).SelectMany(edit => edit.Paths);

        Assert.Contains("spec.backup.store.s3.credentialsSecret.sessionTokenKey", SpecFields.All);
        Assert.Empty(SpecFields.All.Except(drawn));
    }

    [Fact]
    [Trait("Suite", "Cluster")]
    public Task A_few_changes_happen_as_planned() => CompareAsync(all =>
    [
        .. all.Where(change => change is { Cost: ChangeCost.Low, Edits: [{ IsValid: true }, ..] }).Take(1),
        .. all.Where(change => change is { Cost: ChangeCost.Low, Edits: [{ IsValid: false }] }).Take(2),
        all.First(change => change.Cost == ChangeCost.Rollout),
    ]);

    [Theory]
    [MemberData(nameof(AllParts))]
    public Task Changes_of_every_field_happen_as_planned(int part) =>
        CompareAsync(all => [.. all.Where((_, index) => index % Parts == part)]);

    [Fact]
    public Task A_value_of_the_wrong_type_is_refused_in_every_field() => CompareAsync(all =>
    [
        .. from field in SpecFields.All
           let edit = all.SelectMany(change => change.Edits).First(edit => edit.Paths.Contains(field))
           select new SpecChange(ChangeCost.Low, edit.WithWrongType(field)),
    ]);

    async Task CompareAsync(Func<SpecChange[], SpecChange[]> choose)
    {
        Kubernetes.SkipUnlessLocal("its StorageClasses");
        var output = TestContext.Current.TestOutputHelper!;
        var repeat = $"SLOTWISE_SEED={Seed} repeats this run.";
        output.WriteLine(repeat);
        var ns = await CreateNamespaceAsync("agreement");
        var image = await ns.KubectlAsync(
            "get", "deployment", "slotwise", "-o", "jsonpath={.spec.template.spec.containers[0].image}");
        var generator = new SpecChanges(new Random(Seed), image);
        var edits = choose(generator.DrawAll()).SelectMany(change => change.Edits).ToList();
        if (edits.Exists(edit => edit.Paths.Contains("spec.follow.cluster")))
        {
            await ns.Cluster("source").ApplyAsync(1, 0);
        }

        var cluster = new ComparedCluster(ns.Cluster("orders"), output.WriteLine);
        await cluster.CreateAsync(generator.DrawStart());
        foreach (var edit in edits)
        {
            await cluster.CompareAsync(edit);
        }

        Assert.True(cluster.Disagreements.Count == 0, string.Join('\n', [repeat, .. cluster.Disagreements]));
    }
}
