using Slotwise.Data.Servers;

namespace Slotwise.Data.Backups;

/// <summary>
/// Ensures that a standby is backed up only after a complete copy. A new copy that starts after this check deletes
/// surplus keys last, so the backup misses no keys even then.
/// </summary>
static class StandbyCheck
{
    /// <summary>Forks a standby's shards for a backup. Throws unless it has a complete copy of its source.</summary>
    /// <param name="lostAt">When a shard last lost its keys. The follower must have synced since.</param>
    /// <returns>Why the backup is not a point-in-time copy of the source.</returns>
    public static async Task<string> CutAsync(
        ConnectedCluster cluster, ConsistentCut cut, DateTimeOffset? lostAt, CancellationToken token)
    {
        var master = cluster.Shards.First(shard => shard.Node.Slots.Contains(FollowKeys.ReportSlot)).Master;
        var report = await master.QueryAsync(FollowReport.Read, token);
        if (report is not { Phase: > FollowPhase.Copying, SyncedAt: { } at, LacksRestore: false } || at < lostAt)
        {
            throw Incomplete();
        }

        // Reread the follower's report after the fork: a restore of the source may reach the standby meanwhile.
        await cut.MakeAsync();
        return await master.QueryAsync(FollowReport.Read, token) is { } later
            && later.SawRestoreAt != report.SawRestoreAt
            ? throw Incomplete()
            : $"it is of a standby, which had all writes until {at:yyyy-MM-dd HH:mm:ss} UTC and maybe some later ones";
    }

    static TransferException Incomplete() => new(
        Failure.ClusterIncomplete,
        "the standby has only a part of its source's keys: wait until its condition Following is True");
}
