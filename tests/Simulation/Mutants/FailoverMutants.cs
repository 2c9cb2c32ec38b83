using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that replace masters wrongly.</summary>
static class FailoverMutants
{
    public static IEnumerable<Mutant> All =>
    [
        new Mutant("FAILOVER before the voters know the candidate", "whether a master is replaced is decided as if all servers knew each other, and nobody is asked once more")
        {
            Plan = plan => view => Hasten(plan(view), plan(new ClusterView(Informed(view.Observation), view.Cache))),
            Redis = nodes => new ChangedNodes(nodes) { SkipsChecks = true },
        },
        new Mutant("TAKEOVER when only the pod object is gone", "a process whose pod is gone is taken for ended")
        {
            Plan = plan => view => WithoutSecondLook(plan(new ClusterView(WithEnded(view.Observation), view.Cache))),
        },
        new Mutant("TAKEOVER before the fence has closed", "a cut-off master writes for longer than the operator waits")
        {
            Redis = nodes => new ChangedNodes(nodes) { LoosensFences = true },
        },
    ];

    static Plan Hasten(Plan right, Plan hasty) =>
        right.Steps.Any(IsFailover) ? right : right with { Steps = [.. right.Steps, .. hasty.Steps.Where(IsFailover)] };

    static bool IsFailover(IStep step) => step is Handover or PromoteReplica;

    static ClusterObservation Informed(ClusterObservation observation)
    {
        var members = observation.Members.ToList();
        return observation with
        {
            Pods = [.. observation.Pods.Select(pod => pod.Server is { } server ? pod with { Server = server with { NodeTable = Inform(server.NodeTable, members) } } : pod)],
        };
    }

    static ClusterNodesTable Inform(ClusterNodesTable table, IReadOnlyList<PodObservation> members) => new(
    [
        .. table.Nodes.Where(node => node.IsMyself || !members.Any(member => member.Server!.Id == node.Id)),
        .. from member in members
           let known = member.Server!.Myself
           where known.Id != table.Myself?.Id
           select known with { Flags = known.Flags & ~ClusterNodeFlags.Myself, Ip = member.Address ?? known.Ip, IsLinkUp = true, Migrating = [], Importing = [] },
    ]);

    static ClusterObservation WithEnded(ClusterObservation observation)
    {
        var present = observation.Pods.Select(pod => pod.Uid).ToList();
        return observation with { TerminatedPods = [.. observation.Objects.StatefulSets.SelectMany(MemberAnnotation.ReadAll).Select(note => note.PodUid).Where(uid => !present.Contains(uid))] };
    }

    static Plan WithoutSecondLook(Plan plan) => plan with { Steps = [.. plan.Steps.Select(step => step is PromoteReplica promotion ? promotion with { Trace = null } : step)] };
}
