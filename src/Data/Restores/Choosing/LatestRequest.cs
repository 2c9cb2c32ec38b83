using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>A request for a cluster's newest data: the ID or time <c>latest</c>, or <c>before-loss</c>.</summary>
public sealed record LatestRequest
{
    /// <summary>Whether the result may be a point in time from the continuous archive, and not only a backup.</summary>
    public bool AcceptsSeconds { get; init; }

    /// <summary>A cluster name or history ID, or null if the store has only one cluster.</summary>
    public string? Cluster { get; init; }

    /// <summary>The cluster's namespace, or null for any.</summary>
    public string? Namespace { get; init; }

    /// <summary>The running cluster. If it has a history, same-named clusters that overlapped it are ignored.</summary>
    public BackupOwner? Owner { get; init; }

    /// <summary>When data was lost. If set, only older data counts, and only <see cref="Owner"/>'s history.</summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>The keys that are to be restored.</summary>
    public KeyChoice Choice { get; init; } = KeyChoice.None;

    /// <summary>Whether a source without keys is acceptable, as it is for commands that change no cluster.</summary>
    public bool AcceptsEmpty { get; init; }

    /// <summary>How to request a point-in-time restore, for a store with archived writes but no backup.</summary>
    public string SecondsRemedy { get; init; } = "slotwise restore --time restores a second of a history";

    internal bool Matches(BackupOwner owner) =>
        Cluster is null || Cluster == owner.Name || Cluster == HistoryNames.IdOf(owner);
}
