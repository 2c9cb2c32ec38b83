namespace Slotwise.Reconcilers.State;

/// <summary>How full a server's volume is. Thresholds are used, as exact numbers change with the traffic.</summary>
public enum VolumeLevel
{
    /// <summary>The server's volume is less than 80 % full, or its usage is unknown.</summary>
    Normal,

    /// <summary>The server's volume is at least 80 % full.</summary>
    NearlyFull,

    /// <summary>The server's volume is at least 95 % full, or the server could not write to it.</summary>
    Full,
}

/// <summary>Reads how full a server's volume is, which the pod's probe writes into the process title.</summary>
public static class VolumeReport
{
    /// <summary>
    /// The directive for the server's process title, which reports how full its volume is. The container's probe checks
    /// every 10 s, and appends <c>volume 80% full</c> or <c>volume 95% full</c>. The operator may neither exec into
    /// pods nor query kubelets: that permission (<c>nodes/proxy</c>) would expose every pod of a node. The title is a
    /// text that every server stores, returns on request, and does not otherwise use.
    /// </summary>
    public const string Directive = "proc-title-template";

    /// <summary>The size of the largest volume that is at least 80 % full; null if none is.</summary>
    public static Quantity? FindLargestFull(ClusterObservation seen) => (
        from pod in seen.Members
        where pod.Server!.Config.GetValueOrDefault(Directive)?.EndsWith("% full", StringComparison.Ordinal) == true
        select seen.ClaimOf(pod.Name) is { } claim ? VolumeClaims.CapacityOf(claim) : null).Max();

    /// <summary>
    /// Reads how full a server's volume is from its process title. No mention means enough free space.
    /// </summary>
    public static VolumeLevel Read(IReadOnlyDictionary<string, string> directives, RedisInfo info)
    {
        var title = directives.GetValueOrDefault(Directive) ?? "";
        return !info.IsAofWriteOk || title.EndsWith(" volume 95% full", StringComparison.Ordinal) ? VolumeLevel.Full
            : title.EndsWith(" volume 80% full", StringComparison.Ordinal) ? VolumeLevel.NearlyFull
            : VolumeLevel.Normal;
    }
}
