using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Restores.Choosing;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Finds the backup or archived second that a RedisRestore refers to.</summary>
sealed class SourceSearch(RestoreSource source, CancellationToken token)
{
    public const string SecondsRemedy = "for those, name a time";

    readonly RestoreFinder _finder = new(source.Store, token);

    /// <summary>The namespace in which a time or <c>latest</c> is resolved, or null for any.</summary>
    public string? Namespace { get; init; }

    /// <summary>The cluster being restored, if the restore reads that cluster's own backups or archive.</summary>
    public BackupOwner? Owner { get; init; }

    /// <summary>When data was lost. The latest restore point must precede this time. Null for no limit.</summary>
    public DateTimeOffset? LostAt { get; init; }

    public KeyChoice Choice { get; init; } = KeyChoice.None;

    /// <summary>Resolves the requested ID, time or <c>latest</c> to the data to restore.</summary>
    /// <param name="earlier">The ID that an earlier pod of this restore resolved, or empty for the first pod.</param>
    public ChosenSource Find(string earlier) => source switch
    {
        { Id: null, Time: null } => ChosenSource.Files,
        _ when earlier is not "" => _finder.FindById(earlier),
        { Time: { } time } => _finder.FindAt(time, source.Cluster, Namespace, Owner),
        { Id: not BackupCatalogue.Latest } => _finder.FindById(source.Id!),
        _ => _finder.FindLatest(new()
        {
            AcceptsSeconds = source.WantsNewestSecond || LostAt is not null,
            Cluster = source.Cluster,
            Namespace = Namespace,
            Owner = Owner,
            LostAt = LostAt,
            Choice = Choice,
            SecondsRemedy = SecondsRemedy,
        }),
    };

    /// <summary>
    /// Whether the store has data of an earlier cluster with the same name as the one that made this backup or archived
    /// second.
    /// </summary>
    public bool HasPredecessor(string id)
    {
        if ((BackupId.Parse(id)?.Owner ?? HistoryNames.ParseMoment(id)?.Owner) is not { } creator)
        {
            return false;
        }

        var folders = new BackupCatalogue(source.Store, token).ListFolders($"{creator.Name}-");
        var ofBackups = folders.Select(folder => folder.Key.Owner);
        var indexes = source.Store.List(HistoryNames.Indexes, token);
        return ofBackups.Concat(indexes.Select(file => HistoryNames.FindOwner(file.Name)))
            .Any(other => other?.Name == creator.Name && other.CreatedAt < creator.CreatedAt);
    }
}
