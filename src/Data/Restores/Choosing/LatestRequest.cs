using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>Asks for the newest keys of a cluster: the id or time <c>latest</c>, or <c>before-loss</c>.</summary>
public sealed record LatestRequest
{
    /// <summary>Whether a second of a history will do. Otherwise only a backup does.</summary>
    public bool TakesSeconds { get; init; }

    /// <summary>A name or a history's id; null if the store has one cluster.</summary>
    public string? Cluster { get; init; }

    /// <summary>Null for any.</summary>
    public string? Namespace { get; init; }

    /// <summary>The running cluster. Its own history excludes those of namesakes that ran beside it.</summary>
    public BackupOwner? Owner { get; init; }

    /// <summary>Only what is older counts, and only the history of <see cref="Owner"/>.</summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>The keys that are to be restored.</summary>
    public KeyChoice Choice { get; init; } = KeyChoice.None;

    /// <summary>For commands that change no cluster.</summary>
    public bool AcceptsEmpty { get; init; }

    /// <summary>How the user can ask for a second, if there is a history and no backup.</summary>
    public string SecondsRemedy { get; init; } = "slotwise restore --time restores a second of a history";

    internal bool Means(BackupOwner owner) =>
        Cluster is null || Cluster == owner.Name || Cluster == HistoryNames.IdOf(owner);
}
