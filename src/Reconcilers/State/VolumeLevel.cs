namespace Slotwise.Reconcilers.State;

/// <summary>
/// How full the volume of a server is. These are thresholds, as exact numbers change with the traffic.
/// </summary>
public enum VolumeLevel
{
    /// <summary>It has room, or its level is unknown.</summary>
    Roomy,

    /// <summary>At least 80 %.</summary>
    NearlyFull,

    /// <summary>At least 95 %, or the server could not write to it.</summary>
    Full,
}

/// <summary>How a server reports the level of its volume.</summary>
public static class VolumeReport
{
    /// <summary>
    /// The title of the server's process. The probe in the container sees the volume and appends <c>volume 80% full</c>
    /// or <c>volume 95% full</c> to the title; it looks every 10 s. The operator may neither look into pods nor ask
    /// kubelets: the right to do so (<c>nodes/proxy</c>) would open every pod of a host to it. The title is a text that
    /// every server keeps, returns on request, and does not use otherwise.
    /// </summary>
    public const string Directive = "proc-title-template";

    /// <summary>The size of the largest volume that is at least 80 % full; null if none is.</summary>
    public static Quantity? FindLargestFull(ClusterObservation seen) => (
        from pod in seen.Members
        where pod.Server!.Config.GetValueOrDefault(Directive)?.EndsWith("% full", StringComparison.Ordinal) == true
        select seen.ClaimOf(pod.Name) is { } claim ? VolumeClaims.CapacityOf(claim) : null).Max();

    /// <summary>Reads the level. A title without one means that there is room.</summary>
    public static VolumeLevel Read(IReadOnlyDictionary<string, string> directives, RedisInfo info)
    {
        var title = directives.GetValueOrDefault(Directive) ?? "";
        return !info.IsAofWriteOk || title.EndsWith(" volume 95% full", StringComparison.Ordinal) ? VolumeLevel.Full
            : title.EndsWith(" volume 80% full", StringComparison.Ordinal) ? VolumeLevel.NearlyFull
            : VolumeLevel.Roomy;
    }
}
