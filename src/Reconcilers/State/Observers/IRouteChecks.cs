namespace Slotwise.Reconcilers.State;

/// <summary>
/// Probes where gateway addresses lead, by sending <see cref="GatewaySettings.ProbeRequest"/>. Probes run in the
/// background, as DNS or a load balancer may take seconds, and that must not delay a failover.
/// </summary>
public interface IRouteChecks
{
    /// <summary>
    /// Sets the probes to run for a cluster, and returns their latest results. A new result triggers a reconcile.
    /// </summary>
    IReadOnlyList<RouteCheck> Track(NamespacedName cluster, IReadOnlyList<RouteProbe> probes);
}

/// <summary>A probe of a gateway address.</summary>
/// <param name="Expected">The prefix of the correct reply.</param>
public sealed record RouteProbe(RedisEndpoint Address, string Expected);

/// <summary>The latest result of probing a gateway address.</summary>
/// <param name="Reply">A gateway's reply; empty for any other program, whose output is never quoted.</param>
/// <param name="IsPersistent">Whether a wrong result has persisted for longer than a new address needs to work.</param>
public sealed record RouteCheck(RouteProbe Probe, RouteResult Result, string Reply = "", bool IsPersistent = false);

public enum RouteResult
{
    NotProbedYet,
    Confirmed,

    /// <summary>A gateway sent an unexpected reply, or another program answered.</summary>
    UnexpectedReply,
    UnknownName,
    NoReply,
}
