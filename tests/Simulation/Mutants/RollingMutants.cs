using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that replace pods wrongly.</summary>
static class RollingMutants
{
    const int Many = 5;

    public static IEnumerable<Mutant> All =>
    [
        new Mutant("roll a master without a handover", "where a master is to hand over because its pod is outdated, the pod is replaced at once")
        {
            Plan = plan => view => WithoutHandovers(plan(view), view),
        },
        new Mutant("two shards rolled at once", "the resource is read as if it allowed several shards to be updated at a time")
        {
            Plan = plan => view => plan(new ClusterView(Hurried(view.Observation), view.Cache)),
        },
        new Mutant("edit all templates at once", "when the turn of one shard has come the templates of all that are outdated are edited")
        {
            Plan = plan => view => WithAllTemplates(plan(view), view),
        },
    ];

    static Plan WithoutHandovers(Plan plan, ClusterView view)
    {
        if (!plan.Steps.Any(step => step is Handover))
        {
            return plan;
        }

        var due = RolloutState.Of(view).Shards.Where(shard => shard.NeedsUpdate).Select(shard => shard.Set.Metadata.Uid).ToList();
        return plan with { Steps = [.. plan.Steps.Select(step => step is Handover handover && due.Contains(handover.Set.Uid) ? Replace(view.Observation, handover.Master.Server) : step)] };
    }

    static ReplacePod Replace(ClusterObservation observation, ServerReference master) =>
        new(observation.Key.Namespace, master.Pod, master.PodUid, ResourceVersion: null, Server: null, "it is outdated");

    static ClusterObservation Hurried(ClusterObservation observation) => observation with
    {
        Cluster = observation.Cluster with { Spec = observation.Cluster.Spec with { Update = observation.Cluster.Spec.Update with { MaxParallelShards = Many } } },
    };

    static Plan WithAllTemplates(Plan plan, ClusterView view)
    {
        var edited = plan.Steps.OfType<ChangeTemplate>().Select(step => step.Set.Name).ToList();
        if (edited.Count == 0)
        {
            return plan;
        }

        var others = RolloutState.Of(view).Shards.Where(shard => !shard.IsTemplateCurrent && !edited.Contains(shard.Set.Metadata.Name!));
        var changes = others.SelectMany(shard => RolloutSteps.ChangeTemplate(view, shard).Steps);
        return plan with { Steps = [.. plan.Steps, .. changes] };
    }
}
