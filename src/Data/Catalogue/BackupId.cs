using System.Text.RegularExpressions;

namespace Slotwise.Data.Catalogue;

/// <summary>The name of a backup's folder. It identifies the owner even before there is a manifest.</summary>
/// <param name="IsPinned">Whether the CLI made the backup. Retention neither counts nor deletes it.</param>
public sealed partial record BackupId(BackupOwner Owner, DateTimeOffset StartedAt, bool IsPinned)
{
    const string TimeFormat = "yyyyMMdd-HHmmss.fff";

    /// <summary>Parses the name of a backup's folder or file; null for any other name.</summary>
    public static BackupId? Parse(string name) => Pattern().Match(name) is { Success: true, Groups: var parts }
        && DateTimeOffset.TryParseExact(
            parts[2].Value, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? new(new(parts[1].Value, parts[3].Value, Convert.ToInt64(parts[4].Value, 16)), time, parts[5].Success)
            : null;

    public override string ToString() =>
        $"{Owner.Name}-{StartedAt.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}-"
        + $"{Owner.Lineage}{Owner.CreatedAt:x8}{(IsPinned ? "-pinned" : "")}";

    [GeneratedRegex(@"^([a-z0-9-]+)-(\d{8}-\d{6}\.\d{3})-([0-9a-f]{10})([0-9a-f]{8})(-pinned)?"
        + @"(/(manifest\.json|shard-\d+\.rdb\.zst(\.enc)?)(\.part)?)?\z")]
    private static partial Regex Pattern();
}

/// <summary>The cluster that makes a backup.</summary>
/// <param name="Lineage">Distinguishes clusters of the same name. It survives a namespace restore.</param>
/// <param name="CreatedAt">The creation time, in Unix seconds.</param>
public sealed record BackupOwner(string Name, string Lineage, long CreatedAt)
{
    public static BackupOwner Of(string name, string identity, DateTimeOffset createdAt) =>
        new(name, RestoreSourceId.LineageOf(identity), createdAt.ToUnixTimeSeconds());

    /// <summary>
    /// Whether a backup belongs to this cluster. A restored cluster inherits only the backups from before its creation,
    /// as its original may still run elsewhere.
    /// </summary>
    public bool Owns(BackupId id) => id.Owner == this || (id.Owner.Lineage == Lineage && IsSuccessorOf(id));

    /// <summary>Whether the backup has this cluster's name, and predates its creation.</summary>
    public bool IsSuccessorOf(BackupId id) => id.Owner.Name == Name && id.StartedAt.ToUnixTimeSeconds() <= CreatedAt;
}
