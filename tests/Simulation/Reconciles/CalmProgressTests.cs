namespace Slotwise.Simulation.Reconciles;

public sealed class CalmProgressTests
{
    const string Alarming = "refused|probe|ContainerCreating|cannot be fixed|may hold keys|cluster_state|no answer";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_status_of_a_healthy_start_or_change_names_a_cause(bool hasVolumes)
    {
        var world = new ClusterCase { LongestPause = 0.1 };

        world.Create(ClusterCase.NewCluster(change: spec => hasVolumes ? ClusterCase.WithVolumes(spec) : spec));
        Assert.Contains("starting 6 pods", Watch(world));

        world.Change(spec => spec with { Shards = 4 });
        Assert.Contains("starting 2 pods", Watch(world));

        world.Change(spec => spec with { TerminationGracePeriodSeconds = 99 });
        Assert.Contains("starting 1 pod", Watch(world));
    }

    static string Watch(ClusterCase world)
    {
        List<string?> messages = [];
        world.Pass();
        world.RunUntil(
            () =>
            {
                messages.AddRange(world.Cluster.Status?.Conditions.Select(condition => condition.Message) ?? []);
                return world.Condition("Ready") is { Status: "True" } ready
                    && ready.ObservedGeneration == world.Cluster.Metadata.Generation;
            },
            within: 600);
        var all = string.Join('\n', messages.Distinct());
        Assert.DoesNotMatch(Alarming, all);
        return all;
    }
}
