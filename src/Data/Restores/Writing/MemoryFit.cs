using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>Checks whether a master has enough free memory for its share of the files.</summary>
static class MemoryFit
{
    /// <summary>A full cache is always slightly over its limit, but must be restorable into the same spec.</summary>
    const double CacheOverflow = 1.1;

    /// <summary>
    /// Whether the master may evict any key anyway (it has maxmemory and an allkeys policy), and has no keys of its own
    /// to lose, as the cluster is new or the restore replaces all its keys.
    /// </summary>
    public static bool IsNewCache(Shard shard, CheckedFiles files) => files.FillNewCluster
        && shard.Master.Info["maxmemory_policy"]?.StartsWith("allkeys", StringComparison.Ordinal) == true
        && shard.Master.Info.MaxMemory > 0;

    public static async Task AssertAsync(Shard shard, CheckedFiles files, bool replaces, CancellationToken token)
    {
        var needed = 0.0;
        foreach (var survey in files.Surveys)
        {
            var share = files.FillNewCluster ? 1 : await FindMissingShareAsync(shard, survey, replaces, token);
            needed += share * shard.Node.Slots.Sum(survey.Memory.GetValueOrDefault);
        }

        AssertFits(shard, files, needed, files.FillNewCluster ? 0 : shard.Master.Info.UsedMemory);
    }

    /// <summary>Throws if the keys to import into a shard would exceed its master's memory limit.</summary>
    /// <param name="used">The memory that the master needs apart from those keys.</param>
    public static void AssertFits(Shard shard, CheckedFiles files, double needed, long used)
    {
        var info = shard.Master.Info;
        var limit = info.MaxMemory > 0 ? info.MaxMemory : shard.Master.Address.MemoryLimit;
        if (files.HaveKeysIn(shard.Node.Slots) && limit - used is { } free
            && needed > free * (IsNewCache(shard, files) ? CacheOverflow : 1))
        {
            throw DoesNotFit($"{shard.Master} would get about {ByteText.Of((long)needed)}, and has room for "
                + ByteText.Of(Math.Max(0, free)));
        }

        // A server buffers a command while it builds the value, and again for its replicas or its AOF.
        var longest = files.Surveys.Max(survey => shard.Node.Slots.Max(survey.LongestPayload.GetValueOrDefault));
        var peak = (long)needed + used + (2 * longest);
        if (longest > 0 && peak > shard.Master.Address.MemoryLimit)
        {
            throw DoesNotFit($"{shard.Master} would need about {ByteText.Of(peak)} while it takes a value of "
                + $"{ByteText.Of(longest)}, and may use {ByteText.Of(shard.Master.Address.MemoryLimit.Value)}");
        }
    }

    public static TransferException DoesNotFit(string cause) => new(
        Failure.DoesNotFit,
        $"{cause}: raise spec.resources.limits.memory or spec.shards, or accept the risk (--allow-eviction, or the "
        + "annotation slotwise.dev/allow-eviction=true)");

    /// <summary>
    /// Estimates by sampling which fraction of an RDB file's keys needs new memory on a master. An existing key that is
    /// not overwritten needs none, and overwriting one frees only its current size.
    /// </summary>
    static async Task<double> FindMissingShareAsync(
        Shard shard, FileSurvey survey, bool replaces, CancellationToken token)
    {
        var samples = survey.Samples.FindAll(one => shard.Node.Slots.Contains(SlotHash.Of(one.Key)));
        var queries = samples.Select(one =>
            replaces ? ServerCommands.MemoryUsage(one.Key) : new RedisCommand("EXISTS", one.Key));
        var replies = await shard.Master.SendAsync([.. queries], Server.ReplyTimeout, token);
        var present = samples.Zip(replies, (one, reply) =>
            reply.TryGetInteger(out var has) ? Math.Min(1, (double)has / (replaces ? one.Bytes : 1)) : 0);
        return 1 - present.DefaultIfEmpty().Average();
    }
}
