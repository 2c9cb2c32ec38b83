using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores.Writing;

/// <summary>What the first reading of a file has found. Nothing is written before all files have passed it.</summary>
sealed class Survey(RdbFile file, KeyChoice choice)
{
    /// <summary>A longer payload is not held in memory. Its length is noted, as RESP sends the length first.</summary>
    public const int LongestHeld = 1 << 20;

    const int MostSamples = 256;

    long _sampleEvery = 1;

    public RdbFile File => file;

    public string Name => file.Stored.Name;

    public KeyTally Tally { get; } = new(choice, file.Provenance.LeftOut);

    /// <summary>See <see cref="ShardPlace.Foreign"/>.</summary>
    public long Foreign { get; private set; }

    /// <summary>Whether only a server can read the file.</summary>
    public bool NeedsLoader { get; init; }

    public long Keys { get; set; }

    public long Expired { get; private set; }

    /// <summary>So many keys cannot vanish by themselves: they have no TTL, and are no empty collections.</summary>
    public long Lasting { get; private set; }

    public ulong Checksum { get; set; }

    /// <summary>An estimate of the memory that each slot will take.</summary>
    public Dictionary<int, long> Memory { get; } = [];

    /// <summary>For each slot that has long values, the longest that goes in one command.</summary>
    public Dictionary<int, long> LongestPayload { get; } = [];

    /// <summary>Some keys with their estimated memory, spread evenly over the file.</summary>
    public List<(byte[] Key, long Bytes)> Samples { get; private set; } = [];

    /// <summary>Also of the keys that are not chosen, which tell as well whose copy the file is.</summary>
    public KeySketch Sketch { get; } = new();

    /// <summary>Whether the loader has found time series whose rules it cannot pass on.</summary>
    public bool LosesRules { get; set; }

    public bool HasStreams { get; private set; }

    public List<byte[]> Functions { get; } = [];

    /// <summary>The modules that have saved data outside of keys, such as search indexes.</summary>
    public SortedSet<string> ModuleData { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of the first key of each module's type.</summary>
    public Dictionary<ulong, long> FirstOfModule { get; } = [];

    /// <summary>The length of each long payload, by its key's number; null for a value that goes in parts.</summary>
    public Dictionary<long, long?> LargeValues { get; } = [];

    public static Survey Read(RdbFile file, RdbReader reader, Target target)
    {
        var (survey, length) = (new Survey(file, target.Choice), 0L);
        var (memory, memoryOfAll) = (new long[SlotSet.SlotCount], 0L);
        using var counter = new Sink(bytes => length += bytes.Length);
        reader.OnFunction = survey.Functions.Add;
        reader.OnModuleData = id => survey.ModuleData.Add(RdbValues.NameOfModule(id));
        for (; reader.NextKey(); memoryOfAll += Estimate(reader, length))
        {
            length = 0;
            if (survey.Admit(reader.Database, reader.Key, reader.Times.Expiry <= target.Now) is not { } slot)
            {
                reader.SkipValue();
                continue;
            }

            if (RdbPayloads.Copy(reader.Value, target.Version, counter) is { } module)
            {
                survey.FirstOfModule.TryAdd(module, reader.Number);
            }

            survey.NoteLength(reader, length, target);
            survey.HasStreams |= reader.Value.IsStream;
            survey.Lasting += reader.Times.Expiry is null && !reader.Value.HasFieldTtls && length > 2 ? 1 : 0;
            survey.Count(reader.Key, Estimate(reader, length));
            memory[slot] += Estimate(reader, length);
        }

        // The server's own figure includes its buffers, so it only caps the estimate. Modules allow no estimate.
        var grows = reader.Input.Templates.AreDefined && !target.Version.HasTemplates;
        var share = reader.UsedMemory > 0 && !grows ? (double)reader.UsedMemory / Math.Max(1, memoryOfAll) : 1;
        foreach (var (slot, bytes) in memory.Index().Where(slot => slot.Item > 0))
        {
            survey.Memory[slot] = (long)(bytes * Math.Min(share, survey.FirstOfModule.Count > 0 ? 10 : 1));
        }

        survey.Checksum = reader.Checksum;
        return survey;
    }

    /// <summary>Counts a key in the first reading.</summary>
    /// <returns>As <see cref="SlotOf"/>.</returns>
    public int? Admit(ulong database, ReadOnlySpan<byte> key, bool hasExpired)
    {
        var slot = SlotHash.Of(key);
        if (!file.Holds(key, slot))
        {
            return null;
        }

        if (IsForeign(slot))
        {
            Foreign += hasExpired ? 0 : 1;
            return null;
        }

        var isChosen = Tally.Count(database, key, hasExpired);
        if (hasExpired)
        {
            Expired += isChosen ? 1 : 0;
            return null;
        }

        Sketch.Add(database, key);
        return isChosen ? slot : null;
    }

    /// <summary>Null for a key that stays away.</summary>
    public int? SlotOf(ulong database, ReadOnlySpan<byte> key, bool hasExpired)
    {
        var slot = SlotHash.Of(key);
        return !hasExpired && file.Holds(key, slot) && !IsForeign(slot) && Tally.Includes(database, key) ? slot : null;
    }

    public void NotePayload(ReadOnlySpan<byte> key, long length, Target target)
    {
        target.AssertTakes(length + KeyWriter.FooterLength);
        var slot = SlotHash.Of(key);
        LongestPayload[slot] = Math.Max(length, LongestPayload.GetValueOrDefault(slot));
    }

    /// <summary>Table entries and headers, and the quarter by which the allocator may round sizes up.</summary>
    public static long Estimate(RdbReader reader, long payload)
    {
        var sizes = reader.Input.Sizes;
        var perString = reader.Type switch
        {
            RdbType.SortedSet or RdbType.SortedSetWithTextScores => 112,
            RdbType.String => 8,
            _ => 48,
        };
        return (reader.Times.Expiry is null ? 80 : 120)
            + (sizes.Count * perString)
            + ((reader.Key.Length + Math.Max(sizes.Bytes, payload)) * 5 / 4);
    }

    bool IsForeign(int slot) => file.Provenance.Shard?.Foreign.Contains(slot) == true;

    void Count(ReadOnlySpan<byte> key, long bytes)
    {
        if (Keys++ % _sampleEvery == 0 && key.Length <= 256)
        {
            Samples.Add((key.ToArray(), bytes));
        }

        if (Samples.Count == MostSamples)
        {
            (Samples, _sampleEvery) = ([.. Samples.Where((_, index) => index % 2 == 0)], _sampleEvery * 2);
        }
    }

    void NoteLength(RdbReader reader, long length, Target target)
    {
        if (ValueInParts.Suits(reader.Type, reader.Input.Sizes))
        {
            target.AssertTakes(reader.Input.Sizes.Longest);
            LargeValues[reader.Number] = null;
        }
        else if (length > LongestHeld)
        {
            NotePayload(reader.Key, length, target);
            LargeValues[reader.Number] = length;
        }
    }
}
