using Slotwise.Data.Servers;

namespace Slotwise.Data.Backups;

/// <summary>
/// A standby is backed up only after a whole copy. A copy that begins after this check deletes its surplus keys last,
/// so the backup lacks none even then.
/// </summary>
static class StandbyCheck
{
    /// <param name="lostAt">A shard that came back empty lacks its keys until the follower has caught up.</param>
    /// <returns>Why the backup is of no single moment of the source.</returns>
    public static async Task<string> CutAsync(
        ConnectedCluster cluster, Cut cut, DateTimeOffset? lostAt, CancellationToken token)
    {
        var master = cluster.Shards.First(shard => shard.Node.Slots.Contains(FollowKeys.ReportSlot)).Master;
        var report = await master.AskAsync(FollowReport.Read, token);
        if (report is not { Phase: > FollowPhase.Copying, SyncedAt: { } at, LacksRestore: false } || at < lostAt)
        {
            throw Incomplete();
        }

        // The forks may take long enough for a restore of the source to arrive.
        await cut.MakeAsync();
        return await master.AskAsync(FollowReport.Read, token) is { } later && later.SawRestoreAt != report.SawRestoreAt
            ? throw Incomplete()
            : $"it is of a standby, which had all writes until {at:yyyy-MM-dd HH:mm:ss} UTC and maybe some later ones";
    }

    static TransferException Incomplete() => new(
        Failure.ClusterIncomplete,
        "the standby has only a part of its source's keys: wait until its condition Following is True");
}
