using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Waits for what Redis does on its own: the servers learn by gossip who owns which slots, and then begin to serve. No
/// Kubernetes object changes meanwhile, so only this wait requeues the cluster.
/// </summary>
public static class WaitForAgreement
{
    /// <summary>The minimum uptime at which a master serves (CLUSTER_WRITABLE_DELAY in cluster.c).</summary>
    static readonly TimeSpan WritableDelay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The poll interval just before a new master serves, at 2 s of uptime, which it reports only in whole seconds.
    /// </summary>
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public static RuleResult Plan(ClusterView view)
    {
        if (!view.ServedSlots.IsFull)
        {
            // In a new cluster, the AssignFirstSlots rule already reports why some slots have no owner yet.
            return view.HadAllSlotsAssigned ? RuleResult.Of(Uncovered(view)) : RuleResult.Nothing;
        }

        if (!view.MastersAgree)
        {
            return RuleResult.Of(Agreeing(view, "the masters do not agree yet who owns which slots"));
        }

        if (!view.AllAgreeOnRoles)
        {
            return RuleResult.Of(Agreeing(view, "not every server knows yet which master each replica follows"));
        }

        if (view.Members.FirstOrDefault(member => !member.Server.Cluster.IsOk) is { } waiting)
        {
            var message = $"{waiting} does not serve yet: its cluster_state is not ok";
            return RuleResult.Of(new Wait("Starting", message, UntilServes(view, waiting)));
        }

        // A replica that does not know of a moved slot redirects clients to the former owner, which redirects them
        // again.
        return view.IsFormed
            ? RuleResult.Nothing
            : RuleResult.Of(Agreeing(view, "not every replica knows yet who owns which slots") with { IsLocal = true });
    }

    static Wait Uncovered(ClusterView view)
    {
        var message = $"no reachable master serves slots {view.ServedSlots.Complement()}: "
            + "its pod comes back with its data, or the servers elect a replica";
        return new Wait("Uncovered", message, view.GossipInterval);
    }

    static Wait Agreeing(ClusterView view, string message) => new("Agreeing", message, view.GossipInterval);

    static TimeSpan UntilServes(ClusterView view, Member member)
    {
        var interval = PollInterval > view.GossipInterval ? PollInterval : view.GossipInterval;
        var earliest = WritableDelay - member.Server.Info.MaxProcessAge;
        return earliest > interval ? earliest : interval;
    }
}
