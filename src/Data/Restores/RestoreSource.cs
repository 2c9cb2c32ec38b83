using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores;

/// <summary>The source that <c>spec.restoreFrom</c> or a RedisRestore specifies.</summary>
public sealed record RestoreSource(IStore Store, EncryptionKey? Key)
{
    /// <summary>The backup ID, or <c>latest</c>. Null for plain RDB or AOF files, or a point in time.</summary>
    public string? Id { get; init; }

    public DateTimeOffset? Time { get; init; }

    /// <summary>Whether <c>latest</c> may resolve to a point in time from the continuous archive.</summary>
    public bool WantsNewestSecond { get; init; }

    /// <summary>The name or history ID of the cluster to look up in the store, which may hold several.</summary>
    public string? Cluster { get; init; }

    public IReadOnlyList<string> Files { get; init; } = [];

    public IReadOnlyList<IReplayHost> ReplayHosts { get; init; } = [];

    public ReplayLimits ReplayLimits { get; init; } = new();

    /// <summary>
    /// An ID that all pods of one restore share, so that they can reuse the shards that an earlier pod replayed into
    /// the store. If null, the replayed shards stay on local disk.
    /// </summary>
    public string? RestoreId { get; init; }

    /// <summary>Returns a name without spaces that is stable for the same source data.</summary>
    internal static string NameOf(Manifest? backup, CheckedFiles files) => backup?.Id ?? $"files-{files.Checksum:x16}";

    /// <summary>
    /// Rebuilds the data of a point in time by replaying archived writes on a temporary server. Throws if this pod
    /// cannot run one, and the operator then starts a Job that can.
    /// </summary>
    internal ReplayedMoment Replay(
        HistoryMoment moment, KeyChoice choice, TransferProgress progress, CancellationToken token)
    {
        var replay = new MomentReplay(moment, Key, [.. ReplayHosts.OfType<FolderHost>()])
        {
            Choice = choice,
            Limits = ReplayLimits,
            Restore = RestoreId,
            Progress = progress,
        };
        return replay.Hosts is []
            ? throw new TransferException(Failure.UnknownFormat, $"{moment.Id} needs a server that replays it")
            : replay.Run(token);
    }

    /// <summary>Opens the files to restore: those of the backup, or the plain files that the user listed.</summary>
    /// <param name="input">Owns the files, which are readable until it is disposed.</param>
    /// <param name="backup">The backup that <see cref="Id"/> resolved to.</param>
    internal IReadOnlyList<RdbFile> Open(InputFiles input, Manifest? backup, CancellationToken token)
    {
        if (backup is not null)
        {
            return RdbFile.AllOf(Store, backup, Key, token);
        }

        foreach (var name in Files)
        {
            input.Add(Store, name);
        }

        return input.Finish(ReplayHosts);
    }
}
