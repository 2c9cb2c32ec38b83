using System.Collections.Concurrent;
using System.IO.Hashing;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Rdb;
using Slotwise.Data.Replays;

namespace Slotwise.Data.History.Replaying;

/// <summary>The keys of a replayed second as RDB files, which are readable until this object is disposed.</summary>
public sealed class ReplayedMoment : IDisposable
{
    readonly HistoryMoment _moment;
    readonly SlotSet _slots;
    readonly ReplayedShardCache? _cache;
    readonly ScratchSpace _scratch;
    readonly ConcurrentBag<FileStream> _opened = [];

    internal ReplayedMoment(HistoryMoment moment, SlotSet slots, ReplayedShardCache? cache, ScratchSpace scratch)
    {
        _moment = moment;
        _slots = slots;
        _cache = cache;
        _scratch = scratch;
    }

    /// <summary>The RDB files. Each requested slot is assigned to exactly one of them.</summary>
    public IReadOnlyList<RdbFile> Files { get; private set; } = [];

    /// <summary>Deletes the files from the store. Call it once no later pod will need them.</summary>
    public void Discard() => _cache?.Remove();

    public void Dispose()
    {
        foreach (var file in _opened)
        {
            file.Dispose();
        }
    }

    internal static long CountKeys(RdbReader reader, SlotSet slots)
    {
        var count = 0L;
        for (; reader.NextKey(); reader.SkipValue())
        {
            count += slots.Contains(SlotHash.Of(reader.Key)) ? 1 : 0;
        }

        return count;
    }

    /// <param name="expected">The approximate number of bytes that will be written.</param>
    internal RdbFile KeepOnDisk(string name, long expected, Action<Stream> write)
    {
        var file = ScratchFile.Create();
        _opened.Add(file);
        using var counted = new SinkStream(bytes =>
        {
            _scratch.Reserve(bytes.Length, expected - file.Position);
            file.Write(bytes);
        });
        write(counted);
        file.Flush();
        var store = new ScratchStore(name, file);
        return new RdbFile(store, store.File.Stored, Key: null);
    }

    internal void Finish(List<(ShardRecipe Recipe, ReplayedShard Replayed)> shards, CancellationToken token)
    {
        var dumps = shards.ConvertAll(one => (Dump: one.Replayed.File, one.Recipe.Cut));
        var open = SlotSet.UnionOf(dumps.Select(shard => shard.Cut.Arriving)).Intersect(_slots);
        var files = dumps.ConvertAll(one => one.Dump with { Slots = one.Cut.Slots.Intersect(_slots).Except(open) });
        if (!open.IsEmpty)
        {
            files.Add(MergeMigratingSlots(dumps, open, token));
        }

        var findings = shards.ConvertAll(one => one.Replayed.Findings);
        var uncertain = UncertainKeys.Join(findings.SelectMany(one => one.Doubts));
        IEnumerable<string?> warnings =
        [
            .. _moment.Warnings,
            .. uncertain.Select(UncertainKeys.Describe),
            uncertain is [] ? null
                : $"slotwise backup verify with --time {HistoryTime.Format(_moment.At)} lists those keys",
            .. findings.SelectMany(one => one.Warnings),
            .. shards.Where(one => one.Recipe.Cut.MayDropKeysSilently())
                .Select(one => FindSurplus(one.Recipe, one.Replayed, token)),
        ];
        var ofAll = new Provenance { Checksum = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(_moment.Id)) };
        var ofFirst = ofAll with
        {
            Warnings = [.. warnings.OfType<string>().Distinct()],
            OmittedKeys = findings.Sum(one => one.LeftOut) + Math.Max(0, _moment.Keys - dumps.Sum(one => one.Cut.Keys)),
        };
        Files = [.. files.Select((file, index) => file with { Provenance = index == 0 ? ofFirst : ofAll })];
    }

    static RdbVersion ReadVersion(Stream dump) =>
        RdbVersion.Of(new RdbInput(dump).Peek(RdbVersion.HeaderLength))!.Value;

    /// <summary>
    /// Warns if a replayed shard has more keys than its master reported. This catches keys that Redis 7.0 dropped
    /// without replicating it, when manual slot commands have misled the archiver's own detection.
    /// </summary>
    string? FindSurplus(ShardRecipe shard, ReplayedShard replayed, CancellationToken token)
    {
        var keys = replayed.File.ReadKeys(reader => CountKeys(reader, shard.Cut.AllSlots()), progress: null, token);
        return keys + replayed.Findings.LeftOut - shard.Cut.Keys is > 0 and var surplus
            ? $"{_moment.NameOf(shard)} has {Plural.WithSeparators(surplus, "key")} more than its master had: "
                + "Redis 7.0 does not replicate the deletion of a slot that another master takes by force"
            : null;
    }

    /// <summary>Merges both sides of migrating slots. If both have a key, the owner's wins: clients saw it.</summary>
    RdbFile MergeMigratingSlots(List<(RdbFile Dump, ShardCut Cut)> shards, SlotSet open, CancellationToken token)
    {
        var sides = shards.Select(shard => shard.Dump with { Slots = shard.Cut.Slots.Intersect(open) })
            .Concat(shards.Select(shard => shard.Dump with { Slots = shard.Cut.Arriving.Intersect(open) }))
            .Where(side => !side.Slots.IsEmpty)
            .ToList();
        var version = sides.Select(side => side.Read(ReadVersion, progress: null, token)).MaxBy(one => one.Number);
        var seen = new HashSet<UInt128>();
        return KeepOnDisk("the slots that were moving", expected: 0, Join) with { Slots = open };

        void Join(Stream joined)
        {
            RdbConversion.Begin(version, joined);
            sides.ForEach(side => side.ReadKeys(reader => CopyNew(side, reader, joined), progress: null, token));
            RdbConversion.End(joined);
        }

        bool CopyNew(RdbFile side, RdbReader reader, Stream joined)
        {
            while (reader.NextKey())
            {
                var counts = side.Slots.Contains(SlotHash.Of(reader.Key));
                if (counts && seen.Add(XxHash128.HashToUInt128(reader.Key, (long)reader.Database)))
                {
                    RdbConversion.SelectDatabase(reader.Database, joined);
                    RdbConversion.CopyKey(reader, version, joined);
                }
                else
                {
                    reader.SkipValue();
                }
            }

            return true;
        }
    }
}
