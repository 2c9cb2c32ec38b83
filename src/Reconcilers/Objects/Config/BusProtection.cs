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
    /// Whether a container is down because Redis refused to start with a cluster bus without TLS, according to its
    /// termination message.
    /// </summary>
    public static bool HasRefusedToStart(V1ContainerStatus? container) =>
        container?.State?.Running is null
        && (container?.State?.Terminated ?? container?.LastState?.Terminated)?.Message is { } message
        && message.Contains($"{Directive} is enabled", StringComparison.Ordinal);

    /// <summary>
    /// Removes a user's <c>cluster-bus-port-protected-mode no</c>: servers that need it get it anyway, and the others
    /// would reject it. A line that is already in redis.conf stays, as pods of an earlier release cannot start without
    /// it.
    /// </summary>
    public static SortedDictionary<string, string> WithoutRedundantOff(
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
