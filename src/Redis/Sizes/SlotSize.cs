namespace Slotwise.Redis.Sizes;

/// <summary>One slot, and the sizes of some of its keys.</summary>
public sealed class SlotSize(SlotStats stats)
{
    public const long LargeKey = 1 << 20;

    /// <summary>
    /// With fewer sampled keys in a slot, its other keys are estimated from the server's average key size instead.
    /// </summary>
    const int MinSampleSize = 8;

    const int MaxTagLength = 60;

    long _sampledBytes;

    public SlotStats Stats => stats;

    public int Sampled { get; private set; }

    /// <summary>The sizes of up to three sampled keys, the largest first.</summary>
    public IReadOnlyList<long> LargestKeys { get; private set; } = [];

    public long LargestKey => LargestKeys is [var first, ..] ? first : 0;

    /// <summary>Those of the three largest sampled keys that exceed <see cref="LargeKey"/>.</summary>
    public IReadOnlyList<SizedKey> LargeKeys { get; private set; } = [];

    /// <summary>The hash tag of the slot's largest sampled key, with its braces; null if that key has none.</summary>
    public string? Tag { get; private set; }

    public double MeanKeySize => (double)_sampledBytes / Math.Max(1, Sampled);

    /// <summary>Estimates the slot's bytes. The largest key is not extrapolated, as it may be an outlier.</summary>
    public double Estimate(double typicalKeySize) => stats.Bytes ?? (_sampledBytes + (Math.Max(0, stats.Keys - Sampled)
        * (Sampled < MinSampleSize ? typicalKeySize : (_sampledBytes - LargestKey) / (Sampled - 1.0))));

    internal void RecordSample(List<(byte[] Name, long Bytes)> keys)
    {
        keys.Sort((one, other) => other.Bytes.CompareTo(one.Bytes));
        Sampled = keys.Count;
        _sampledBytes = keys.Sum(key => key.Bytes);
        LargestKeys = keys.Take(3).Select(key => key.Bytes).ToArray();
        LargeKeys = LargestKey > LargeKey
            ? [.. keys.Take(3).Where(key => key.Bytes > LargeKey).Select(key => new SizedKey(key.Name, key.Bytes))]
            : [];
        Tag = keys is [var first, ..] ? TagOf(first.Name) : null;
    }

    static string? TagOf(ReadOnlySpan<byte> key)
    {
        var rest = key.IndexOf((byte)'{') is >= 0 and var start ? key[(start + 1)..] : [];
        var tag = Encoding.UTF8.GetString(rest[..Math.Clamp(rest.IndexOf((byte)'}'), 0, MaxTagLength)]);
        return tag == "" ? null : $"{{{string.Concat(tag.Select(letter => char.IsControl(letter) ? '?' : letter))}}}";
    }
}
