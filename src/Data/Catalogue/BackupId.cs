using System.Text.RegularExpressions;

namespace Slotwise.Data.Catalogue;

/// <summary>The name of a backup's folder. It tells whose the folder is, also while there is no manifest.</summary>
/// <param name="IsPinned">Made from a terminal. Retention neither counts nor deletes such a backup.</param>
public sealed partial record BackupId(BackupOwner Owner, DateTimeOffset StartedAt, bool IsPinned)
{
    const string TimeFormat = "yyyyMMdd-HHmmss.fff";

    /// <summary>Reads the name of a folder, or of a file that a backup writes. Null for any other name.</summary>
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
/// <param name="Lineage">Tells namesakes apart. A cluster in a restored namespace has that of its original.</param>
/// <param name="CreatedAt">In seconds since 1970.</param>
public sealed record BackupOwner(string Name, string Lineage, long CreatedAt)
{
    public static BackupOwner Of(string name, string identity, DateTimeOffset createdAt) =>
        new(name, SourceOwner.LineageOf(identity), createdAt.ToUnixTimeSeconds());

    /// <summary>A restored cluster inherits earlier backups only, as its original may still run elsewhere.</summary>
    public bool Owns(BackupId id) => id.Owner == this || (id.Owner.Lineage == Lineage && Follows(id));

    /// <summary>Whether the backup is of this name, and from before this cluster was created.</summary>
    public bool Follows(BackupId id) => id.Owner.Name == Name && id.StartedAt.ToUnixTimeSeconds() <= CreatedAt;
}
