using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores.Writing;

/// <summary>The results of the validation read of a file. Nothing is written until all files are validated.</summary>
sealed class Survey(RdbFile file, KeyChoice choice)
{
    /// <summary>A longer payload is streamed. Its length is recorded, because RESP sends the length first.</summary>
    public const int LongestHeld = 1 << 20;

    const int MostSamples = 256;

    long _sampleEvery = 1;

    public RdbFile File => file;

    public string Name => file.Stored.Name;

    public KeyTally Tally { get; } = new(choice, file.Provenance.LeftOut);

    /// <summary>The number of unexpired keys that are skipped for being in <see cref="ShardPlace.Foreign"/>.</summary>
    public long Foreign { get; private set; }

    /// <summary>Whether only a server can read the file.</summary>
    public bool NeedsLoader { get; init; }

    public long Keys { get; set; }

    public long Expired { get; private set; }

    /// <summary>The number of keys that cannot disappear: they have no TTL, and are not empty collections.</summary>
    public long Lasting { get; private set; }

    public ulong Checksum { get; set; }

    /// <summary>An estimate of the memory that each slot will take.</summary>
    public Dictionary<int, long> Memory { get; } = [];

    /// <summary>For each slot with large values, the longest payload that is sent in one command.</summary>
    public Dictionary<int, long> LongestPayload { get; } = [];

    /// <summary>Some keys with their estimated memory, spread evenly over the file.</summary>
    public List<(byte[] Key, long Bytes)> Samples { get; private set; } = [];

    /// <summary>A sketch of the keys. It includes unselected ones, which also help to identify copies.</summary>
    public KeySketch Sketch { get; } = new();

    /// <summary>Whether the loader found time series whose compaction rules it cannot restore.</summary>
    public bool LosesRules { get; set; }

    public bool HasStreams { get; private set; }

    public List<byte[]> Functions { get; } = [];

    /// <summary>The modules that have saved data outside of keys, such as search indexes.</summary>
    public SortedSet<string> ModuleData { get; } = new(StringComparer.Ordinal);

    /// <summary>The position in the file of the first key of each module type.</summary>
    public Dictionary<ulong, long> FirstOfModule { get; } = [];

    /// <summary>The length of each large payload by key position, or null for a value that is sent in parts.</summary>
    public Dictionary<long, long?> LargeValues { get; } = [];

    public static Survey Read(RdbFile file, RdbReader reader, Target target)
    {
        var survey = new Survey(file, target.Choice);
        var memory = new long[SlotSet.SlotCount];
        var (length, memoryOfAll) = (0L, 0L);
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

            survey.RecordLength(reader, length, target);
            survey.HasStreams |= reader.Value.IsStream;
            survey.Lasting += reader.Times.Expiry is null && !reader.Value.HasFieldTtls && length > 2 ? 1 : 0;
            survey.Count(reader.Key, Estimate(reader, length));
            memory[slot] += Estimate(reader, length);
        }

        // The server's used memory includes buffers, so it only caps the estimate. Module values cannot be estimated.
        var grows = reader.Input.Templates.AreDefined && !target.Version.HasTemplates;
        var share = reader.UsedMemory > 0 && !grows ? (double)reader.UsedMemory / Math.Max(1, memoryOfAll) : 1;
        foreach (var (slot, bytes) in memory.Index().Where(slot => slot.Item > 0))
        {
            survey.Memory[slot] = (long)(bytes * Math.Min(share, survey.FirstOfModule.Count > 0 ? 10 : 1));
        }

        survey.Checksum = reader.Checksum;
        return survey;
    }

    /// <summary>Counts a key during the validation read.</summary>
    /// <returns>The same as <see cref="SlotOf"/>.</returns>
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

    /// <summary>Returns a key's slot, or null if the key is not imported.</summary>
    public int? SlotOf(ulong database, ReadOnlySpan<byte> key, bool hasExpired)
    {
        var slot = SlotHash.Of(key);
        return !hasExpired && file.Holds(key, slot) && !IsForeign(slot) && Tally.Includes(database, key) ? slot : null;
    }

    public void RecordPayload(ReadOnlySpan<byte> key, long length, Target target)
    {
        target.AssertTakes(length + KeyWriter.FooterLength);
        var slot = SlotHash.Of(key);
        LongestPayload[slot] = Math.Max(length, LongestPayload.GetValueOrDefault(slot));
    }

    /// <summary>Estimates a key's memory, including table entries, headers and 25% for allocator rounding.</summary>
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
            Samples = [.. Samples.Where((_, index) => index % 2 == 0)];
            _sampleEvery *= 2;
        }
    }

    void RecordLength(RdbReader reader, long length, Target target)
    {
        if (ValueInParts.Suits(reader.Type, reader.Input.Sizes))
        {
            target.AssertTakes(reader.Input.Sizes.Longest);
            LargeValues[reader.Number] = null;
        }
        else if (length > LongestHeld)
        {
            RecordPayload(reader.Key, length, target);
            LargeValues[reader.Number] = length;
        }
    }
}
