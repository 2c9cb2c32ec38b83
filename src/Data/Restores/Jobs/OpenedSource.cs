using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Restores.Writing;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Opens the data that a restore reads: an archived point in time, a backup, or plain files.</summary>
sealed class OpenedSource(RestoreSource source, ChosenSource chosen) : IDisposable
{
    ReplayedMoment? _replayed;
    InputFiles? _input;

    public ChosenSource Chosen => chosen;

    HistoryMoment? Moment => chosen.Moment;

    Manifest? Backup => chosen.Backup;

    /// <summary>Opens the files that may have selected keys. They are readable until this object is disposed.</summary>
    public IReadOnlyList<RdbFile> Open(KeyChoice choice, TransferProgress progress, CancellationToken token)
    {
        if (Moment is not null)
        {
            _replayed = source.Replay(Moment, choice, progress, token);
            return _replayed.Files;
        }

        var slots = choice.FindPossibleSlots();
        _input?.Dispose();
        _input = new InputFiles(source.Key, progress, token);
        return [.. source.Open(_input, Backup, token).Where(file => file.Slots.Overlaps(slots))];
    }

    /// <summary>Deletes the replayed RDB files cached in the store. Call it once no later pod will need them.</summary>
    public void Discard() => _replayed?.Discard();

    /// <summary>Bundles the validated files with their name, function libraries and warnings.</summary>
    /// <param name="revertsAllKeys">Whether all keys are reverted to the source, apart from excluded ones.</param>
    public CheckedSource ToCheckedSource(CheckedFiles files, bool revertsAllKeys)
    {
        List<string> warnings = [.. chosen.Skipped.Describe(SourceSearch.SecondsRemedy)];
        warnings.AddRange(Backup is { Consistent: false } ? ["its shards are of different moments"] : []);
        warnings.AddRange(files.Keys == 0 ? ["the source has none of the chosen keys"] : []);
        var name = Moment?.Id ?? RestoreSource.NameOf(Backup, files);
        return new(name, files, RestoredFunctions.TakeFrom(files, revertsAllKeys), warnings);
    }

    public void Dispose()
    {
        _replayed?.Dispose();
        _input?.Dispose();
    }
}

/// <summary>The data to restore, after its files were read and validated completely.</summary>
/// <param name="Name">The ID of the backup or point in time, or a name derived from the files' checksum.</param>
sealed record CheckedSource(
    string Name, CheckedFiles Files, RestoredFunctions Functions, IReadOnlyList<string> Warnings);
