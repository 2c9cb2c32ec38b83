using System.IO.Hashing;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Comparing;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores.Writing;

/// <summary>Determines whether two files are copies of the same keys, and which one is newer.</summary>
sealed class DuplicateFiles(FileSurvey first, FileSurvey second, ImportTarget target, CancellationToken token)
{
    /// <summary>The tolerance for file times. Zip rounds to 2 s, and copying a small folder sets all at once.</summary>
    static readonly TimeSpan TimeTolerance = TimeSpan.FromSeconds(2);

    /// <summary>A master's AOF is assumed to be newer than its replica's only if their times differ by less.</summary>
    static readonly TimeSpan MaxCopyTimeGap = TimeSpan.FromHours(1);

    readonly Provenance _first = first.File.Provenance;
    readonly Provenance _second = second.File.Provenance;

    public bool HaveSameMaster => HaveSameReplicationId || HaveSameShard;

    bool HaveSameReplicationId => _first.Origin.ReplicationId is { } history && history == _second.Origin.ReplicationId;

    bool HaveSameShard => _first.Shard is { Slots.IsEmpty: false } shard && shard.Slots == _second.Shard?.Slots;

    /// <summary>Picks the newer of two files that share keys, trying the strongest evidence first.</summary>
    /// <returns>Null unless they are copies.</returns>
    public (FileSurvey Newer, FileSurvey Older, string Why)? PickNewer()
    {
        if (HaveSameReplicationId)
        {
            return Prefer(_first.Origin.Offset >= _second.Origin.Offset, "is of the same master and no older");
        }

        if (HaveSameShard && _first.Shard!.Epoch != _second.Shard!.Epoch)
        {
            return Prefer(_first.Shard.Epoch > _second.Shard.Epoch, "is of the same shard, in a later epoch");
        }

        var mayBeCopies = _first.IsFullDataSet && _second.IsFullDataSet && (_first.Shard ?? _second.Shard) is null;
        if (!HaveSameShard && !mayBeCopies)
        {
            return null;
        }

        var isFirstAhead = AofTail.Continues(_first.AofParts, _second.AofParts, token);
        if (isFirstAhead != AofTail.Continues(_second.AofParts, _first.AofParts, token))
        {
            return MayBeSkipped(isFirst: !isFirstAhead)
                ? Prefer(isFirstAhead, "has its last writes and later ones")
                : null;
        }

        return MayBeSkipped(isFirst: true) && MayBeSkipped(isFirst: false) ? PickByHeuristics() : null;
    }

    /// <summary>
    /// Whether a file may be skipped as a copy: it is of the same shard, or the other has most of its keys. A few
    /// shared keys prove nothing, as an application may write them to all its masters.
    /// </summary>
    bool MayBeSkipped(bool isFirst) =>
        HaveSameShard || (isFirst ? first.Sketch.IsMostlyIn(second.Sketch) : second.Sketch.IsMostlyIn(first.Sketch));

    (FileSurvey, FileSurvey, string) PickByHeuristics()
    {
        var lead = _first.WrittenAt - _second.WrittenAt ?? TimeSpan.Zero;
        var areAofs = _first.AofParts.Count > 0 && _second.AofParts.Count > 0;
        if (areAofs && _first.Shard?.IsMaster != _second.Shard?.IsMaster && lead.Duration() < MaxCopyTimeGap)
        {
            return Prefer(_first.Shard!.IsMaster, "is of its master");
        }

        if (!first.NeedsLoader && !second.NeedsLoader && Digest(first) == Digest(second))
        {
            return Prefer(isFirst: true, "has the same keys and values");
        }

        return lead.Duration() > TimeTolerance
            ? Prefer(lead > TimeSpan.Zero, "seems to be a later copy, by its keys and its time")
            : throw new TransferException(
                Failure.BadFile,
                $"{first.Name} and {second.Name} differ, and seem to be of a master and its replica. It is unknown "
                + "which is newer: name or archive only the master's files");
    }

    (FileSurvey, FileSurvey, string) Prefer(bool isFirst, string why) =>
        isFirst ? (first, second, why) : (second, first, why);

    UInt128 Digest(FileSurvey survey) => survey.File.ReadKeys(Digest, null, token);

    UInt128 Digest(RdbReader reader)
    {
        UInt128 sum = 0;
        while (reader.NextKey())
        {
            var value = new ValueDigest(reader.Input, target.Now).Read(reader.Type).Hash;
            if (reader.Type is RdbType.Stream4 or RdbType.Stream5)
            {
                RdbStreams.SkipProducers(reader.Input);
            }

            var seed = (long)value + (long)reader.Database + (reader.Times.Expiry ?? 0)
                + (reader.Times.IsBlessed ? 1 : 0);
            sum += reader.Times.Expiry <= target.Now ? 0 : XxHash128.HashToUInt128(reader.Key, seed);
        }

        return sum;
    }
}
