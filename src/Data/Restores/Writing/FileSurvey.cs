using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores.Writing;

/// <summary>
/// What a first pass over an RDB file found, such as its keys' count and memory. An import writes nothing until all
/// files have passed it.
/// </summary>
sealed class FileSurvey(RdbFile file, KeyChoice choice)
{
    /// <summary>
    /// The largest RESTORE payload that is buffered. A longer one is streamed, so the validation pass records its
    /// length, which RESP sends first.
    /// </summary>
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

    /// <summary>Whether Slotwise cannot parse the RDB file, so a helper Redis server must load it.</summary>
    public bool NeedsLoader { get; init; }

    public long Keys { get; set; }

    public long Expired { get; private set; }

    /// <summary>The number of keys that cannot disappear: they have no TTL, and are not empty collections.</summary>
    public long PersistentKeys { get; private set; }

    public ulong Checksum { get; set; }

    /// <summary>The estimated memory, in bytes by hash slot, that the file's keys will take in the cluster.</summary>
    public Dictionary<int, long> Memory { get; } = [];

    /// <summary>For each slot with large values, the longest RESTORE payload, which its master must buffer.</summary>
    public Dictionary<int, long> LongestPayload { get; } = [];

    /// <summary>Keys spread evenly over the file, with their memory, to estimate the share already present.</summary>
    public List<(byte[] Key, long Bytes)> Samples { get; private set; } = [];

    /// <summary>
    /// A MinHash of the names of the file's unexpired keys, even those that the user did not select. It detects files
    /// that are copies of the same data.
    /// </summary>
    public KeySketch Sketch { get; } = new();

    /// <summary>Whether the helper server found time series whose compaction rules a restore loses.</summary>
    public bool LosesCompactionRules { get; set; }

    /// <summary>Whether keys have BLESS marks, which the cluster's servers lack.</summary>
    public bool LosesBlessMarks { get; private set; }

    public bool HasStreams { get; private set; }

    public List<byte[]> Functions { get; } = [];

    /// <summary>The modules that have saved data outside of keys, such as search indexes.</summary>
    public SortedSet<string> ModuleData { get; } = new(StringComparer.Ordinal);

    /// <summary>The index in the file of the first key of each module type, to test-load it in the cluster.</summary>
    public Dictionary<ulong, long> FirstOfModule { get; } = [];

    /// <summary>
    /// The RESTORE payload length of each large value, by its key's index in the file. Null for a value that is written
    /// in chunks with ordinary commands.
    /// </summary>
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
            survey.LosesBlessMarks |= reader.Times.IsBlessed && !target.Version.HasBlessMarks;
            survey.HasStreams |= reader.Value.IsStream;
            survey.PersistentKeys += reader.Times.Expiry is null && !reader.Value.HasFieldTtls && length > 2 ? 1 : 0;
            survey.Count(reader.Key, Estimate(reader, length));
            memory[slot] += Estimate(reader, length);
        }

        // Scale the estimate to the used memory that the RDB file records. That includes buffers, so it is only an
        // upper bound, except with module values, whose size cannot be estimated.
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

    /// <summary>
    /// Returns a key's hash slot, or null if the import skips the key, as when expired or unselected.
    /// </summary>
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
            RdbType.SetWithTtls => 80,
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
