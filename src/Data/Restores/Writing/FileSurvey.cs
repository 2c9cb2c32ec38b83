using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores.Writing;

/// <summary>The results of the validation read of a file. Nothing is written until all files are validated.</summary>
sealed class FileSurvey(RdbFile file, KeyChoice choice)
{
    /// <summary>A longer payload is streamed. Its length is recorded, because RESP sends the length first.</summary>
    public const int MaxBuffered = 1 << 20;

    const int MaxSamples = 256;

    long _sampleEvery = 1;

    public RdbFile File => file;

    public string Name => file.Stored.Name;

    public KeyTally Tally { get; } = new(choice, file.Provenance.OmittedKeys);

    /// <summary>
    /// The number of unexpired keys that are skipped because their slots belonged to another shard of the cluster that
    /// wrote the file.
    /// </summary>
    public long ForeignKeys { get; private set; }

    /// <summary>Whether only a server can read the file.</summary>
    public bool NeedsLoader { get; init; }

    public long Keys { get; set; }

    public long Expired { get; private set; }

    /// <summary>The number of keys that cannot disappear: they have no TTL, and are not empty collections.</summary>
    public long PersistentKeys { get; private set; }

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
    public bool LosesCompactionRules { get; set; }

    public bool HasStreams { get; private set; }

    public List<byte[]> Functions { get; } = [];

    /// <summary>The modules that have saved data outside of keys, such as search indexes.</summary>
    public SortedSet<string> ModuleData { get; } = new(StringComparer.Ordinal);

    /// <summary>The position in the file of the first key of each module type.</summary>
    public Dictionary<ulong, long> FirstOfModule { get; } = [];

    /// <summary>The length of each large payload by key position, or null for a value that is sent in parts.</summary>
    public Dictionary<long, long?> LargeValues { get; } = [];

    public static FileSurvey Read(RdbFile file, RdbReader reader, ImportTarget target)
    {
        var survey = new FileSurvey(file, target.Choice);
        var memory = new long[SlotSet.SlotCount];
        var (length, memoryOfAll) = (0L, 0L);
        using var counter = new SinkStream(bytes => length += bytes.Length);
        reader.OnFunction = survey.Functions.Add;
        reader.OnModuleData = id => survey.ModuleData.Add(RdbValues.NameOfModule(id));
        for (; reader.NextKey(); memoryOfAll += Estimate(reader, length))
        {
            length = 0;
            if (survey.CountAndGetSlot(reader.Database, reader.Key, reader.Times.Expiry <= target.Now) is not { } slot)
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
            survey.PersistentKeys += reader.Times.Expiry is null && !reader.Value.HasFieldTtls && length > 2 ? 1 : 0;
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
    /// <returns>The key's slot, or null if the key is not imported.</returns>
    public int? CountAndGetSlot(ulong database, ReadOnlySpan<byte> key, bool hasExpired)
    {
        var slot = SlotHash.Of(key);
        if (!file.Includes(key, slot))
        {
            return null;
        }

        if (IsForeign(slot))
        {
            ForeignKeys += hasExpired ? 0 : 1;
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
        return !hasExpired && file.Includes(key, slot) && !IsForeign(slot) && Tally.Includes(database, key)
            ? slot
            : null;
    }

    public void RecordPayload(ReadOnlySpan<byte> key, long length, ImportTarget target)
    {
        target.AssertAccepts(length + KeyWriter.FooterLength);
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

    bool IsForeign(int slot) => file.Provenance.Shard?.ForeignSlots.Contains(slot) == true;

    void Count(ReadOnlySpan<byte> key, long bytes)
    {
        if (Keys++ % _sampleEvery == 0 && key.Length <= 256)
        {
            Samples.Add((key.ToArray(), bytes));
        }

        if (Samples.Count == MaxSamples)
        {
            Samples = [.. Samples.Where((_, index) => index % 2 == 0)];
            _sampleEvery *= 2;
        }
    }

    void RecordLength(RdbReader reader, long length, ImportTarget target)
    {
        if (ChunkedValueWriter.CanWrite(reader.Type, reader.Input.Sizes))
        {
            target.AssertAccepts(reader.Input.Sizes.Longest);
            LargeValues[reader.Number] = null;
        }
        else if (length > MaxBuffered)
        {
            RecordPayload(reader.Key, length, target);
            LargeValues[reader.Number] = length;
        }
    }
}
