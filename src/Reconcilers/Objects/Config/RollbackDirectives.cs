namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Lines for redis.conf that make a rollback to commit 6c6a79b stop announcing Service addresses in its first
/// reconcile, as its gate.sh cannot protect them. That operator treats the lines as directives that the user removed,
/// and sets the defaults recorded in the ConfigMap's annotation on all servers. The lines do not affect a starting
/// server.
/// </summary>
public static class RollbackDirectives
{
    public static readonly IReadOnlyDictionary<string, string> Defaults =
        new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["cluster-announce-bus-port"] = "0",
            ["cluster-announce-ip"] = "",
        };
}
