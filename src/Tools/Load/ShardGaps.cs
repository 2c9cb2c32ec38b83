namespace Slotwise.Tools.Load;

/// <summary>Tracks, for each shard, the longest time that commands waited without any succeeding.</summary>
sealed class ShardGaps(TimeProvider time)
{
    readonly Lock _lock = new();
    readonly SortedDictionary<string, Gaps> _shards = new(StringComparer.Ordinal);

    /// <summary>By shard, the longest time that commands waited without any succeeding, up to now.</summary>
    public IReadOnlyDictionary<string, TimeSpan> Longest
    {
        get
        {
            lock (_lock)
            {
                return new SortedDictionary<string, TimeSpan>(_shards.ToDictionary(shard => shard.Key, shard => Longer(shard.Value)), StringComparer.Ordinal);
            }
        }
    }

    /// <summary>Records that a command was sent to a shard. An unknown shard (null) is ignored.</summary>
    public void Begin(string? name)
    {
        if (name is null)
        {
            return;
        }

        lock (_lock)
        {
            if (!_shards.TryGetValue(name, out var shard))
            {
                _shards.Add(name, shard = new Gaps());
            }

            shard.Outstanding++;
            shard.WaitingSince ??= time.GetTimestamp();
        }
    }

    /// <summary>Records that a write to the named shard has finished. If acknowledged, it ends any outage.</summary>
    public void End(string? name, bool isAcknowledged)
    {
        if (name is null)
        {
            return;
        }

        lock (_lock)
        {
            var shard = _shards[name];
            shard.Outstanding--;
            shard.LastEnd = time.GetTimestamp();
            if (isAcknowledged)
            {
                shard.Longest = Longer(shard);
                shard.WaitingSince = shard.Outstanding > 0 ? time.GetTimestamp() : null;
            }
        }
    }

    TimeSpan Longer(Gaps shard)
    {
        // With nothing outstanding, count only up to the last command's end, or a removed shard's gap would never stop.
        var gap = shard.WaitingSince is { } since
            ? time.GetElapsedTime(since, shard.Outstanding > 0 ? time.GetTimestamp() : shard.LastEnd)
            : TimeSpan.Zero;
        return gap > shard.Longest ? gap : shard.Longest;
    }

    sealed class Gaps
    {
        public int Outstanding { get; set; }

        public long LastEnd { get; set; }

        public long? WaitingSince { get; set; }

        public TimeSpan Longest { get; set; }
    }
}
