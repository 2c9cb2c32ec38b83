using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Promotes a replica whose pod has the slotwise.dev/take-over annotation. The rule runs only when no other change is
/// pending, because a handover would break a slot migration or upset the order of a rolling update.
/// </summary>
public static class RequestedHandovers
{
    public static RuleResult Plan(ClusterView view)
    {
        var results = view.Observation.Pods.Select(HandoverRequest.On).OfType<HandoverRequest>()
            .Select(request => Plan(view, request))
            .ToList();
        return results.Find(result => result.Steps.Count > 0) ?? RuleResult.Join(results);
    }

    /// <summary>
    /// Returns why a user's request to promote this replica must be rejected rather than delayed (one server's Redis
    /// version cannot replicate the other's), and what to do; otherwise null.
    /// </summary>
    public static string? FindObjection(Member master, Member replica) =>
        ServerVersion.Of(master.Server.Info) is { } present
        && ServerVersion.Of(replica.Server.Info) is { } next
        && !(next.CanReplicate(present) && present.CanReplicate(next))
            ? $"{replica} and its master {master} run different versions, and the older one cannot replicate the "
                + "newer one: finish the rolling update first"
            : null;

    static RuleResult Plan(ClusterView view, HandoverRequest request)
    {
        var pod = request.Pod;
        if (request.FindProblem(view.Observation.At) is { } fault)
        {
            return Drop(request, fault);
        }

        if (view.MasterOf(pod.Shard) is not { } master
            || view.StatefulSet(pod.Shard) is not { } set
            || view.Members.FirstOrDefault(member => member.Pod.Uid == pod.Uid) is not { } candidate
            || !ServerHealth.IsReady(view, candidate))
        {
            return Await(view, $"{pod.Name} takes over when it is ready");
        }

        if (candidate == master)
        {
            return RuleResult.Of([request.Removal(new(StepResult.Done, $"{master} is the master already"))]);
        }

        if (FindObjection(master, candidate) is { } objection)
        {
            return Drop(request, objection);
        }

        var plan = Handovers.Plan(view, set, master, [candidate], $"{candidate} has {HandoverRequest.Annotation}");
        return plan.Steps is [Handover step] ? plan with { Steps = [new RequestedHandover(request, step)] } : plan;
    }

    static RuleResult Await(ClusterView view, string message) =>
        RuleResult.Of(new Wait("HandingOver", message, view.GossipInterval));

    static RuleResult Drop(HandoverRequest request, string why)
    {
        var outcome = StepOutcome.Done("FailoverRejected", $"{request.Pod.Name} does not take over: {why}");
        return RuleResult.Of([request.Removal(outcome with { IsWarning = true })]);
    }
}
