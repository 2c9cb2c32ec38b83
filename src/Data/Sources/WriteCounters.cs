using Slotwise.Data.Backups;

namespace Slotwise.Data.Sources;

/// <summary>
/// Tells by INFO whether clients write to a source, so also without its stream. Servers count changes since their last
/// save. Keys that expire or are evicted do not count, but expired fields of hashes do.
/// </summary>
sealed class WriteCounters(CancellationToken token)
{
    /// <summary>Clients can write to neither side meanwhile, so a slower writer is noticed only later.</summary>
    public static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(2);

    const string Changes = "rdb_changes_since_last_save";

    List<RedisInfo> _last = [];

    /// <summary>What has happened since the last look. Null if a save or a restart has reset a counter.</summary>
    public SourceWrites? Look(IEnumerable<SourceShard> shards)
    {
        var before = _last;
        _last = [.. shards.Select(Read)];
        var verdicts = _last.ConvertAll(now => Compare(before.Find(old => old.RunId == now.RunId), now));
        return verdicts.Contains(SourceWrites.Seen) ? SourceWrites.Seen
            : verdicts.Contains(null) ? null
            : verdicts.Contains(SourceWrites.Unknown) ? SourceWrites.Unknown
            : SourceWrites.None;
    }

    /// <summary>Whether the last look has found one of these processes.</summary>
    public bool HasSeenAny(IEnumerable<string> runIds) => _last.Select(info => info.RunId).Intersect(runIds).Any();

    static SourceWrites? Compare(RedisInfo? before, RedisInfo now)
    {
        if (now[Changes] is null)
        {
            return SourceWrites.Unknown;
        }

        if (before is null || Growth("rdb_last_save_time") != 0 || Growth(Changes) < 0)
        {
            return null;
        }

        var expired = Growth("expired_subkeys") + Growth("expired_fields");
        return Growth(Changes) > expired ? SourceWrites.Seen : SourceWrites.None;

        long Growth(string field) => CopySources.Bytes(now, field) - CopySources.Bytes(before, field);
    }

    RedisInfo Read(SourceShard shard)
    {
        using var master = SourceMaster.Connect(shard, token);
        return master.Info;
    }
}
