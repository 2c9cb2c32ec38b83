namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Has the operator of commit 6c6a79b end Service addresses in its first pass, as its gate cannot guard them. That
/// operator takes these lines of redis.conf for directives that the user removed, and gives all servers the defaults
/// that are noted on the ConfigMap. The lines change nothing for a starting server.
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
