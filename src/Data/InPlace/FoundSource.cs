using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Restores;
using Slotwise.Data.Restores.Choosing;

namespace Slotwise.Data.InPlace;

/// <summary>A second, a backup, or else plain files.</summary>
sealed class FoundSource(RestoreSource source, ChosenSource chosen) : IDisposable
{
    ReplayedMoment? _replayed;
    InputFiles? _input;

    HistoryMoment? Moment => chosen.Moment;

    Manifest? Backup => chosen.Backup;

    /// <summary>The files that may have keys of the slots. They can be read until this object ends.</summary>
    public IReadOnlyList<RdbFile> Open(SlotSet slots, TransferProgress progress, CancellationToken token)
    {
        if (Moment is not null)
        {
            _replayed = source.Replay(Moment, slots, progress, token);
            return _replayed.Files;
        }

        _input?.Dispose();
        _input = new InputFiles(source.Key, progress, token);
        return [.. source.Open(_input, Backup, token).Where(file => file.Slots.Overlaps(slots))];
    }

    public CheckedSource Complete(CheckedFiles files)
    {
        List<string> warnings = [.. chosen.PassedOver.Describe(SourceSearch.SecondsRemedy)];
        warnings.AddRange(Backup is { Consistent: false } ? ["its shards are of different moments"] : []);
        warnings.AddRange(files.Keys == 0 ? ["the source has none of the chosen keys"] : []);
        var name = Moment?.Id ?? RestoreSource.NameOf(Backup, files);
        return new(name, files, RestoredFunctions.TakeFrom(files), warnings);
    }

    public void Dispose()
    {
        _replayed?.Dispose();
        _input?.Dispose();
    }
}

/// <summary>A source that was read to its end.</summary>
/// <param name="Name">See <see cref="RestoreGrant.Source"/>.</param>
sealed record CheckedSource(
    string Name, CheckedFiles Files, RestoredFunctions Functions, IReadOnlyList<string> Warnings);
