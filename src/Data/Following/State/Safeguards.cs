using Slotwise.Data.Following.Applying;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.State;

/// <summary>The safety checks that run before the follower replaces or deletes keys.</summary>
static class Safeguards
{
    /// <summary>
    /// A source with an unknown replication ID needs approval if it has less than this fraction of the target's keys.
    /// </summary>
    const double MinKeyRatio = 0.9;

    /// <summary>Checks before the first copy that the selected keys exist and fit, and no target key is lost.</summary>
    public static void AssertMayBegin(FollowContext context, IReadOnlyList<SourceShard> shards, KeyCensus census)
    {
        var (_, target, status, token) = context;
        using var cluster = target.Router.Connect(token);
        var bytes = census.Bytes;
        var isProven = status.Choice.Id is null;
        foreach (var shard in shards)
        {
            using var master = context.Connect(shard);
            AssertNoCycle(context, master);
            isProven &= status.Orders.HandedOver is { } given
                && Libraries.Read(master.Server, token).HaveReceipt(given);
        }

        census.AssertFindsKeys();
        var limits =
            cluster.Masters.Select(one => one.Info.MaxMemory > 0 ? one.Info.MaxMemory : one.Address.MemoryLimit);
        if (limits.Aggregate((sum, limit) => sum + limit) is { } capacity && bytes > capacity)
        {
            throw new TransferException(
                Failure.DoesNotFit,
                $"the source's keys take {ByteText.Of(bytes)}, and the masters have room for {ByteText.Of(capacity)}: "
                + "raise spec.resources.limits.memory or spec.shards");
        }

        if (cluster.Masters.Any(one => one.Info.MaxMemory > 0 && one.Info["maxmemory_policy"] != "noeviction"))
        {
            throw new TransferException(Failure.Interrupted, "the masters do not have maxmemory-policy noeviction yet");
        }

        if (!isProven && SlotCopy.CountKeys(cluster, SlotSet.Full, token) is > 0 and var keys)
        {
            var why = status.Report.Source is null
                ? ", which the source may lack"
                : " from before spec.follow.database or spec.follow.keys changed";
            var situation = $"the cluster has {Plural.WithSeparators(keys, "key")}{why}";
            status.RequireApproval(
                Failure.TargetHasKeys, new FollowObjection(status.SourceName + status.Choice.Id, situation));
        }
    }

    /// <summary>Throws if the source master belongs to the target cluster, or replicates from it.</summary>
    public static void AssertNoCycle(FollowContext context, SourceMaster master)
    {
        var (_, target, status, token) = context;
        AssertIsNotTarget(target.Router, master);
        if (master.IsInCluster && master.Slots.Contains(FollowKeys.ReportSlot))
        {
            var reply = master.Server.Send([FollowReport.Read], token)[0];
            string[] runs = !reply.IsError && FollowReport.Read.Read(reply) is { Phase: < FollowPhase.Decided } other
                ? [other.Run, .. other.Upstream?.TakeWhile(run => run != other.Run).Take(32) ?? []]
                : [];
            status.Change(report => report with { Upstream = runs });
        }

        // Before the first copy, only the master that stores the source's follower status may report a cycle. The
        // masters are checked in turn, so for the others the list of upstream followers may be outdated.
        if (status.Report is { Upstream: { } upstream } own && upstream.Contains(own.Run) && master.IsInCluster
            && (own.Source is not null || master.Slots.Contains(FollowKeys.ReportSlot)))
        {
            throw new TransferException(
                Failure.SourceIsTarget, "the source follows this cluster in a circle: promote one of them first");
        }
    }

    public static void AssertIsNotTarget(SlotRouter target, SourceMaster master)
    {
        if (target.Masters.Any(own => own.Info.RunId == master.Info.RunId))
        {
            throw new TransferException(
                Failure.SourceIsTarget, $"{master.Server} belongs to this cluster itself: name another source");
        }
    }

    /// <summary>
    /// Requires approval if the master may have lost keys. A plain replica would copy a master that restarted empty,
    /// and so destroy the last copy of those keys.
    /// </summary>
    public static void AssertSourceHasKeys(FollowContext context, SourceMaster master, SlotMarks marks, SlotSet slots)
    {
        var (_, target, status, token) = context;

        var others = status.Feeds.Select(feed => feed.ReplicationId).ToHashSet();
        var unrelated = marks.Where(slots, IsUnrelated);
        if (unrelated.IsEmpty)
        {
            return;
        }

        using var cluster = target.Router.Connect(token);
        var counted = master.IsInCluster ? unrelated : SlotSet.Full;
        var targetKeys = SlotCopy.CountKeys(cluster, counted, token);
        var sourceKeys = master.CountKeys(counted);
        var report = status.Report;

        // Past a switchover's point of no return, the cluster has writes that a source with a new ID may lack.
        var isDecided = report.Phase == FollowPhase.Decided;
        var isAnotherSource = report.Source != status.SourceName;
        var hasFewerKeys = sourceKeys < targetKeys * MinKeyRatio;
        if (targetKeys > 0
            && (isDecided || WasSuspectedBefore() || isAnotherSource || hasFewerKeys || MayHaveOlderData()))
        {
            var situation = $"{master.Server} may lack keys, as it has restarted or is another server "
                + $"(it had {Plural.WithSeparators(sourceKeys, "key")} where the cluster has {targetKeys:N0})";
            var subject = $"{master.Server} {master.Info.RunId}";
            status.RequireApproval(Failure.SourceLostKeys, new FollowObjection(subject, situation, $"{unrelated}"));
        }

        bool WasSuspectedBefore() => ApprovalRequests.MayHaveLost(report, unrelated);

        bool MayHaveOlderData() => MayHaveLostWrites(master.Info, report.SyncedAt, context.Now);

        bool IsUnrelated(SlotMark mark)
        {
            if (mark.ReplicationId == "" || mark.ReplicationId == master.ReplicationId)
            {
                return false;
            }

            // A slot last synced under another running source master's replication ID has only moved between masters.
            var isOfFormerMaster = mark.ReplicationId == master.Info["master_replid2"];
            return isOfFormerMaster ? MayBeNewer(mark) : !others.Contains(mark.ReplicationId);
        }

        bool MayBeNewer(SlotMark mark) => !mark.IsValid || mark.Offset > master.LastOffsetOf(mark.ReplicationId);
    }

    /// <summary>
    /// Whether a source master started after the follower last caught up, from an older RDB file or with no data.
    /// </summary>
    static bool MayHaveLostWrites(RedisInfo info, DateTimeOffset? syncedAt, DateTimeOffset now) =>
        !(info.IsAofEnabled && info["rdb_last_load_keys_loaded"] is not (null or "0"))
        && now - info.Uptime + TimeSpan.FromSeconds(1) > syncedAt;
}
