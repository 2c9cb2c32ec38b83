using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Restores;

namespace Slotwise.Data.InPlace;

/// <summary>Finds the backup or the second that a RedisRestore means.</summary>
sealed class SourceSearch(RestoreSource source, CancellationToken token)
{
    readonly BackupCatalogue _catalogue = new(source.Store, token);

    /// <inheritdoc cref="InPlaceRestore.Namespace"/>
    public string? Namespace { get; init; }

    /// <inheritdoc cref="InPlaceRestore.Owner"/>
    public BackupOwner? Owner { get; init; }

    /// <inheritdoc cref="InPlaceRestore.LostAt"/>
    public DateTimeOffset? LostAt { get; init; }

    HistorySearch History => new(source, token) { Namespace = Namespace, Owner = Owner };

    /// <param name="earlier">What an earlier pod has found; empty for the first.</param>
    public FoundSource Find(string earlier) => source switch
    {
        { Id: null, Time: null } => new(source),
        _ when earlier is not "" => FindById(earlier),
        _ when LostAt is { } lostAt => FindBefore(lostAt),
        { Time: not null } or { WantsNewestSecond: true } => new(source) { Moment = History.FindAt(source.Time) },
        { Id: BackupCatalogue.Latest } => FindLatest(),
        _ => FindById(source.Id!),
    };

    /// <summary>Whether the store knows an earlier cluster with the name of the one that has made a source.</summary>
    public bool HasPredecessor(string id)
    {
        if ((BackupId.Parse(id)?.Owner ?? HistoryNames.ParseMoment(id)?.Owner) is not { } maker)
        {
            return false;
        }

        var ofBackups = _catalogue.Folders($"{maker.Name}-").Select(folder => folder.Key.Owner);
        var indexes = source.Store.List(HistoryNames.Indexes, token);
        return ofBackups.Concat(indexes.Select(file => HistoryNames.FindOwner(file.Name)))
            .Any(other => other?.Name == maker.Name && other.CreatedAt < maker.CreatedAt);
    }

    FoundSource FindById(string id) => History.FindById(id) is { } moment
        ? new(source) { Moment = moment }
        : new(source) { Backup = _catalogue.Find(id) };

    FoundSource FindLatest()
    {
        var backup = LatestBackup.FindForUndo(_catalogue, source.Cluster, Namespace, LostAt);
        var newer = LostAt is null ? History.DescribeNewer(backup) : null;
        var hint = newer is null ? null : $"{newer}: for those, name a time";
        string?[] warnings = [_catalogue.WarnOfFuller(backup), hint];
        return new(source) { Backup = backup, Warnings = [.. warnings.OfType<string>()] };
    }

    FoundSource FindBefore(DateTimeOffset lostAt)
    {
        Manifest? backup = null;
        var error = TransferException.Catch(() =>
            backup = LatestBackup.FindForUndo(_catalogue, source.Cluster, Namespace, lostAt));
        if (error is { MayPass: true })
        {
            throw error;
        }

        // Without a second either, the search for the backup is repeated, and says why it fails.
        return History.FindBefore(lostAt, backup?.TakenAt) is { } moment
            ? new(source) { Moment = moment }
            : FindLatest();
    }
}
