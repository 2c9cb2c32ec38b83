using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores;

/// <summary>Whether a master has room for its share of the files.</summary>
static class MemoryFit
{
    /// <summary>A full cache is always a little above its limit, and must come back into the same spec.</summary>
    const double CacheOverflow = 1.1;

    /// <summary>Whether the master may evict any key anyway, and has no keys of its own to lose.</summary>
    public static bool IsNewCache(Shard shard, CheckedFiles files) => files.FillNewCluster
        && shard.Master.Info["maxmemory_policy"]?.StartsWith("allkeys", StringComparison.Ordinal) == true
        && shard.Master.Info.MaxMemory > 0;

    public static async Task AssertAsync(Shard shard, CheckedFiles files, CancellationToken token)
    {
        var (info, needed) = (shard.Master.Info, 0.0);
        foreach (var survey in files.Surveys)
        {
            var share = files.FillNewCluster ? 1 : await FindMissingShareAsync(shard, survey, token);
            needed += share * shard.Node.Slots.Sum(survey.Memory.GetValueOrDefault);
        }

        var limit = info.MaxMemory > 0 ? info.MaxMemory : shard.Master.Address.MemoryLimit;
        if (limit - (files.FillNewCluster ? 0 : info.UsedMemory) is { } room
            && needed > room * (IsNewCache(shard, files) ? CacheOverflow : 1))
        {
            throw NoRoom($"{shard.Master} would get about {ByteText.Of((long)needed)}, and has room for "
                + ByteText.Of(Math.Max(0, room)));
        }
    }

    public static TransferException NoRoom(string cause) => new(
        Failure.DoesNotFit,
        $"{cause}: raise spec.resources.limits.memory or spec.shards, or accept the risk (--allow-eviction, or the "
        + "annotation slotwise.dev/allow-eviction=true)");

    /// <summary>Keys that an interrupted import has written need no room again.</summary>
    static async Task<double> FindMissingShareAsync(Shard shard, Survey survey, CancellationToken token)
    {
        var keys = survey.Samples.Where(key => shard.Node.Slots.Contains(SlotHash.Of(key)));
        var replies = await shard.Master.SendAsync(
            [.. keys.Select(key => new RedisCommand("EXISTS", key))], Server.AnswerWithin, token);
        return replies.DefaultIfEmpty().Average(reply => reply == RespValue.Integer(1) ? 0 : 1);
    }
}
