using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores;

/// <summary>What <c>spec.restoreFrom</c> or a RedisRestore reads.</summary>
public sealed record RestoreSource(IStore Store, EncryptionKey? Key)
{
    /// <summary>The backup, or <c>latest</c>. Null for plain files and for a <see cref="Time"/>.</summary>
    public string? Id { get; init; }

    public DateTimeOffset? Time { get; init; }

    /// <summary>Whether <c>latest</c> may be a second of the history.</summary>
    public bool WantsNewestSecond { get; init; }

    /// <summary>Whose latest backup is meant.</summary>
    public string? Cluster { get; init; }

    public IReadOnlyList<string> Files { get; init; } = [];

    public IReadOnlyList<IReplayHost> ReplayHosts { get; init; } = [];

    public ReplayLimits ReplayLimits { get; init; } = new();

    /// <inheritdoc cref="MomentReplay.Restore"/>
    public string? RestoreId { get; init; }

    /// <summary>One word that is the same whenever the same keys are read.</summary>
    internal static string NameOf(Manifest? backup, CheckedFiles files) => backup?.Id ?? $"files-{files.Checksum:x16}";

    /// <summary>The operator answers the refusal with a Job that has a server.</summary>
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

    /// <param name="input">The files can be read until it ends.</param>
    /// <param name="backup">What <see cref="Id"/> has led to.</param>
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
