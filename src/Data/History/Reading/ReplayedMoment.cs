using System.IO.Hashing;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.History.Format;
using Slotwise.Data.Rdb;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores;

namespace Slotwise.Data.History.Reading;

/// <summary>The keys of a second as temporary RDB files, which can be read until this object ends.</summary>
public sealed class ReplayedMoment : IDisposable
{
    readonly SlotSet _slots;
    readonly ulong _checksum;
    readonly List<FileStream> _opened = [];
    readonly List<(RdbFile Dump, ShardCut Cut)> _shards = [];
    readonly List<string> _warnings = [];

    internal ReplayedMoment(SlotSet slots, ulong checksum)
    {
        _slots = slots;
        _checksum = checksum;
    }

    /// <summary>Each wanted slot counts in exactly one of them.</summary>
    public IReadOnlyList<RdbFile> Files { get; private set; } = [];

    public void Dispose() => _opened.ForEach(file => file.Dispose());

    internal void Add(string name, ShardCut cut, ReplayResult result)
    {
        _opened.Add(result.Dump);
        _shards.Add((Open(name, result.Dump), cut));
        _warnings.AddRange(result.ModuleData.Select(CheckedFiles.DescribeModuleData));
        _warnings.AddRange(result.Warning is null ? [] : [$"{name}: {result.Warning}"]);
    }

    internal void Finish(HistoryMix? mix, CancellationToken token)
    {
        _warnings.InsertRange(0, mix is null ? [] : [$"its shards are of different moments: {mix.Describe()}"]);
        var open = SlotSet.UnionOf(_shards.Select(shard => shard.Cut.Arriving)).Intersect(_slots);
        var files = _shards.ConvertAll(one => one.Dump with { Slots = one.Cut.Slots.Intersect(_slots).Except(open) });
        if (!open.IsEmpty)
        {
            files.Add(JoinSides(open, token));
        }

        foreach (var (dump, cut) in _shards.Where(shard => shard.Cut.DropsSilently()))
        {
            WarnOfSurplus(dump, cut, token);
        }

        files[0] = files[0] with { Provenance = files[0].Provenance with { Warnings = [.. _warnings.Distinct()] } };
        Files = files;
    }

    static RdbVersion ReadVersion(Stream dump) =>
        RdbVersion.Of(new RdbInput(dump).Peek(RdbVersion.HeaderLength))!.Value;

    /// <summary>The last check behind <see cref="SlotAccount"/>, which commands by hand can imitate.</summary>
    void WarnOfSurplus(RdbFile dump, ShardCut cut, CancellationToken token)
    {
        var slots = cut.AllSlots();
        var surplus = dump.ReadKeys(Count, progress: null, token) - cut.Keys;
        if (surplus > 0)
        {
            _warnings.Add($"{dump.Stored.Name} has {Plural.Grouped(surplus, "key")} more than its master had: "
                + "Redis 7.0 does not replicate the deletion of a slot that another master takes by force");
        }

        long Count(RdbReader reader)
        {
            var count = 0L;
            for (; reader.NextKey(); reader.SkipValue())
            {
                count += slots.Contains(SlotHash.Of(reader.Key)) ? 1 : 0;
            }

            return count;
        }
    }

    RdbFile Open(string name, FileStream dump)
    {
        var store = new ScratchStore(name, dump);
        return new RdbFile(store, store.File.Stored, Key: null) { Provenance = new() { Checksum = _checksum } };
    }

    /// <summary>The keys of open slots lie on two sides. Where both have a key, clients saw the owner's.</summary>
    RdbFile JoinSides(SlotSet open, CancellationToken token)
    {
        var sides = _shards.Select(shard => shard.Dump with { Slots = shard.Cut.Slots.Intersect(open) })
            .Concat(_shards.Select(shard => shard.Dump with { Slots = shard.Cut.Arriving.Intersect(open) }))
            .Where(side => !side.Slots.IsEmpty)
            .ToList();
        var version = sides.Select(side => side.Read(ReadVersion, progress: null, token)).MaxBy(one => one.Number);
        var joined = ScratchFile.Create();
        _opened.Add(joined);
        var seen = new HashSet<UInt128>();
        RdbConversion.Begin(version, joined);
        sides.ForEach(side => side.ReadKeys(reader => CopyNew(side, reader), progress: null, token));
        RdbConversion.End(joined);
        joined.Flush();
        return Open("the slots that were moving", joined) with { Slots = open };

        bool CopyNew(RdbFile side, RdbReader reader)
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
