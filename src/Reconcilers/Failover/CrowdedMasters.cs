namespace Slotwise.Reconcilers.Failover;

/// <summary>An annotation for masters that share a node or zone: a hash of their IDs, and since when.</summary>
public sealed record CrowdedMasters(string Roles, DateTimeOffset Since)
{
    public static readonly Annotation<CrowdedMasters> Annotation =
        new("slotwise.dev/respread", Carrier.FirstStatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    public override string ToString() => $"{Roles} {Since.UtcDateTime:O}";

    static CrowdedMasters? Parse(string text) =>
        text.Split(' ') is [var roles, var time] && Codecs.Time.Parse(time) is { } since ? new(roles, since) : null;
}
