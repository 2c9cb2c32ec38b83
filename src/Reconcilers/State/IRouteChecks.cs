namespace Slotwise.Reconcilers.State;

/// <summary>
/// Probes where gateway addresses lead, by sending <see cref="GatewaySettings.Question"/>. Probes run in the
/// background, as DNS or a load balancer may take seconds, and that must not delay a failover.
/// </summary>
public interface IRouteChecks
{
    /// <summary>
    /// Sets the probes to run for a cluster, and returns their latest results. A new result triggers a reconcile.
    /// </summary>
    IReadOnlyList<RouteCheck> Follow(NamespacedName cluster, IReadOnlyList<RouteQuestion> questions);
}

/// <summary>A probe of a gateway address.</summary>
/// <param name="Expected">The prefix of the correct reply.</param>
public sealed record RouteQuestion(RedisEndpoint Address, string Expected);

/// <summary>The latest result of probing a gateway address.</summary>
/// <param name="Answer">A gateway's reply; empty for any other program, whose output is never quoted.</param>
/// <param name="IsLasting">Whether a wrong result has persisted for longer than a new address needs to work.</param>
public sealed record RouteCheck(RouteQuestion Question, RouteResult Result, string Answer = "", bool IsLasting = false);

public enum RouteResult
{
    NotAskedYet,
    Confirmed,

    /// <summary>A gateway sent an unexpected reply, or another program answered.</summary>
    OtherAnswer,
    UnknownName,
    NoAnswer,
}
