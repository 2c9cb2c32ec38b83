namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Handles the directive that makes Redis refuse a cluster bus without TLS, on by default since Redis 8.12. Older
/// servers and Valkey do not start if redis.conf has it, and during an upgrade old and new servers share that file. So
/// it is disabled per server: by start.sh, and before TLS is enabled on running servers.
/// </summary>
public static class BusProtection
{
    public const string Directive = "cluster-bus-port-protected-mode";
    public const string Off = "no";

    /// <summary>
    /// Removes a user's <c>cluster-bus-port-protected-mode no</c>: servers that need it get it anyway, and the others
    /// would reject it.
    /// </summary>
    public static SortedDictionary<string, string> WithoutRedundantOff(SortedDictionary<string, string> directives)
    {
        var wanted = new SortedDictionary<string, string>(directives, StringComparer.Ordinal);
        if (Off.Equals(directives.GetValueOrDefault(Directive), StringComparison.OrdinalIgnoreCase))
        {
            wanted.Remove(Directive);
        }

        return wanted;
    }
}
