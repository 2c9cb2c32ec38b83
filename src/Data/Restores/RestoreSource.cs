using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Replays;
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

    /// <summary>One word that is the same whenever the same keys are read.</summary>
    internal static string NameOf(Manifest? backup, CheckedFiles files) => backup?.Id ?? $"files-{files.Checksum:x16}";

    /// <summary>The operator answers the refusal with a Job that has a server.</summary>
    internal ReplayedMoment Replay(
        HistoryMoment moment, SlotSet slots, TransferProgress progress, CancellationToken token) => ReplayHosts is []
        ? throw new TransferException(Failure.UnknownFormat, $"{moment.Id} needs a server that replays it")
        : moment.Replay(slots, Key, ReplayHosts, progress, token);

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
