namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The directive by which Redis refuses a cluster bus without TLS. It is on by default since Redis 8.12. Older servers
/// and Valkey do not start with the name in their file, and during an upgrade old and new servers share redis.conf. So
/// the directive is switched off server by server: by start.sh, and before TLS is switched off on running servers.
/// </summary>
public static class BusProtection
{
    public const string Directive = "cluster-bus-port-protected-mode";
    public const string Off = "no";

    /// <summary>Whether a server does not run, and its last words say that it does not start without TLS.</summary>
    public static bool HasRefused(V1ContainerStatus? container) =>
        container?.State?.Running is null
        && (container?.State?.Terminated ?? container?.LastState?.Terminated)?.Message is { } words
        && words.Contains($"{Directive} is enabled", StringComparison.Ordinal);

    /// <summary>
    /// Leaves out a "no" of the user: the servers that need it get it anyway, and the others would refuse it. A line
    /// that is in the file already stays, as pods of an earlier release cannot start without it.
    /// </summary>
    public static SortedDictionary<string, string> WithoutNeedlessOff(
        SortedDictionary<string, string> directives, V1ConfigMap? map)
    {
        var wanted = new SortedDictionary<string, string>(directives, StringComparer.Ordinal);
        if (Off.Equals(directives.GetValueOrDefault(Directive), StringComparison.OrdinalIgnoreCase)
            && !RedisConfig.Parse(map?.Data?.GetValueOrDefault(ConfigMaps.RedisConfKey) ?? "").ContainsKey(Directive))
        {
            wanted.Remove(Directive);
        }

        return wanted;
    }
}
