using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Access;

/// <summary>
/// Holds planned changes while clients outside use the cluster and cannot reach one of its pods. They would lose every
/// slot that moves there, or that is handed over to it. Repairs and failovers go on.
/// </summary>
public static class WaitForAddresses
{
    /// <summary>
    /// Clouds name a load balancer minutes before it works. But a firewall may keep the operator from some addresses
    /// for ever, and must not stop all changes.
    /// </summary>
    static readonly TimeSpan WorksWithin = TimeSpan.FromMinutes(10);

    /// <summary>Watches and checks tell of every change; this only notices that the time is up.</summary>
    static readonly TimeSpan Slow = TimeSpan.FromSeconds(15);

    public static RuleResult Plan(ClusterView view)
    {
        var (published, gateway) = (view.Observation.Published, view.Observation.Gateway);
        if (!view.Spec.IsExposed || published?.Reachable.Any() != true)
        {
            return RuleResult.Nothing;
        }

        var isBehind = gateway.ReadyPods.Any(pod =>
            gateway.CheckOf(published.Ask(pod))?.Result is RouteResult.NotAskedYet or RouteResult.OtherAnswer);
        var canCheck = published.Reachable.Any(way => Check(way) == RouteResult.Confirmed);
        var fresh = new SortedSet<string?>(
            from route in Routes.Of(view)
            where route.Service?.Metadata.CreationTimestamp + WorksWithin > view.Observation.At
            select route.Way.Pod,
            StringComparer.Ordinal);
        var leftOut = Routes.Wanted(view).FirstOrDefault(wanted => published.Find(wanted.Pod) is not { } way
            || (fresh.Contains(way.Pod) && (isBehind || (canCheck && Check(way) != RouteResult.Confirmed))));
        var message = $"no slot moves and no pod is replaced until clients outside can reach {leftOut?.Pod}";
        return leftOut is null ? RuleResult.Nothing : RuleResult.Of(new Wait("AwaitingAddress", message, Slow));

        RouteResult? Check(GatewayRoute way) => gateway.CheckOf(published.Ask(way))?.Result;
    }
}
