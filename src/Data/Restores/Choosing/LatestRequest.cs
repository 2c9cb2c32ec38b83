using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>A request for a cluster's newest data: the ID or time <c>latest</c>, or <c>before-loss</c>.</summary>
public sealed record LatestRequest
{
    /// <summary>Whether the result may be a point in time from the continuous archive, and not only a backup.</summary>
    public bool AcceptsSeconds { get; init; }

    /// <summary>Whose data to restore: a cluster name or history ID. Null if the store has only one cluster.</summary>
    public string? Cluster { get; init; }

    /// <summary>The namespace of the cluster whose data is restored, or null for any.</summary>
    public string? Namespace { get; init; }

    /// <summary>
    /// The running cluster that is restored into. If it has archived writes, the data of other clusters that had the
    /// same name at the same time is ignored.
    /// </summary>
    public BackupOwner? Owner { get; init; }

    /// <summary>
    /// For <c>before-loss</c>: when the cluster lost keys. Only older data is then considered, and among archived
    /// writes only those of <see cref="Owner"/>.
    /// </summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>The keys that are to be restored.</summary>
    public KeyChoice Choice { get; init; } = KeyChoice.None;

    /// <summary>Whether an empty backup or archived second is acceptable, as for read-only commands.</summary>
    public bool AcceptsEmpty { get; init; }

    /// <summary>How to request a point-in-time restore, for a store with archived writes but no backup.</summary>
    public string SecondsRemedy { get; init; } = "slotwise restore --time restores a second of a history";

    internal bool Matches(BackupOwner owner) =>
        Cluster is null || Cluster == owner.Name || Cluster == HistoryNames.IdOf(owner);
}
