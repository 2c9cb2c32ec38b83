using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Access;

/// <summary>
/// Blocks planned changes while an exposed cluster has a pod that external clients cannot reach. They would lose access
/// to every slot that is migrated or handed over to that pod. Repairs and failovers continue.
/// </summary>
public static class WaitForAddresses
{
    /// <summary>
    /// How long to wait for a new address to pass its probe. Clouds report a load balancer minutes before it works, but
    /// a firewall may block the operator from some addresses permanently, and that must not stop all changes.
    /// </summary>
    static readonly TimeSpan ProbeTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The requeue interval while external clients cannot reach a pod yet. Watches and probes report changes, so it
    /// only serves to notice that the wait has timed out.
    /// </summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(15);

    public static RuleResult Plan(ClusterView view)
    {
        var (published, gateway) = (view.Observation.Published, view.Observation.Gateway);
        if (!view.Spec.IsExposed || published?.Reachable.Any() != true)
        {
            return RuleResult.Nothing;
        }

        var isBehind = gateway.ReadyPods.Any(pod =>
            gateway.CheckOf(published.ProbeFor(pod))?.Result
                is RouteResult.NotProbedYet or RouteResult.UnexpectedReply);
        var canCheck = published.Reachable.Any(entry => Check(entry) == RouteResult.Confirmed);
        var fresh = new SortedSet<string?>(
            from route in Routes.Of(view)
            where route.Service?.Metadata.CreationTimestamp + ProbeTimeout > view.Observation.At
            select route.Entry.Pod,
            StringComparer.Ordinal);
        var leftOut = Routes.Wanted(view).FirstOrDefault(wanted => published.Find(wanted.Pod) is not { } entry
            || (fresh.Contains(entry.Pod) && (isBehind || (canCheck && Check(entry) != RouteResult.Confirmed))));
        var message = $"no slot moves and no pod is replaced until clients outside can reach {leftOut?.Pod}";
        return leftOut is null ? RuleResult.Nothing : RuleResult.Of(new Wait("AwaitingAddress", message, RequeueDelay));

        RouteResult? Check(GatewayRoute entry) => gateway.CheckOf(published.ProbeFor(entry))?.Result;
    }
}
