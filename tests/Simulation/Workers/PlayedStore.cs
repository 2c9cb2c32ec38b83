using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Workers;

/// <summary>Where backups are. It knows of pins and losses only what the operator tells each Job.</summary>
sealed class PlayedStore
{
    public List<StoredBackup> Made { get; } = [];

    public List<string> Deleted { get; } = [];

    public TimeSpan DownUntil { get; set; }

    public bool WasRecoveryApproved { get; set; }

    /// <summary>The backup that retention held last, as keys were lost after it.</summary>
    public string? Held { get; private set; }

    /// <summary>Keeps the newest backup and those to be spared; null if the task has no retention.</summary>
    public KeptBackups? Retain(StoredBackup newest, JobTask task)
    {
        if (task.Keep is null)
        {
            return null;
        }

        var spare = task.Exemptions!;
        var older = Made.FindAll(one => one != newest && one.Identity == newest.Identity && !Deleted.Contains(one.Id));
        var held = older.Where(one => one.TakenAt < spare.LostAt).TakeLast(1)
            .Where(one => !spare.Released.Contains(one.Id))
            .Select(one => new HeldBackup(one.Id, one.Keys))
            .ToList();
        Held = held.FirstOrDefault()?.Id ?? Held;
        var spared = spare.Pinned.Union(held.Select(one => one.Id)).ToList();
        Deleted.AddRange(older.Select(one => one.Id).Except(spared));
        var series = KeptBackups.SeriesIdOf(newest.Identity, newest.Store);
        return KeptBackups.Of(series, newest.TakenAt, spared) with { Held = held };
    }
}
