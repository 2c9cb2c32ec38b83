using Slotwise.Reconcilers.Masters;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that replicas keep up with their masters, so that a failover loses almost nothing.</summary>
static class LagCheck
{
    const string Name = "lag";

    /// <summary>The gap in acknowledgements that is reported. A replica normally sends one a second.</summary>
    const int MaxAckAgeSeconds = 5;

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var view = exam.View;
        foreach (var shard in view.Members.GroupBy(member => member.Shard))
        {
            if (shard.Key >= view.Spec.Shards || view.MasterOf(shard.Key) is not { } master)
            {
                continue;
            }

            var others = shard.Where(member => member != master).ToList();
            foreach (var replica in others.Where(member => member.Ordinal < view.Spec.ServersPerShard))
            {
                if (Evaluate(exam, master, replica) is { } finding)
                {
                    yield return finding;
                }
            }

            if (view.Spec.ReplicasPerShard > 0
                && !others.Exists(other => ServerHealth.IsInSyncWithItsShard(view, other)))
            {
                yield return new(
                    Urgency.Warning,
                    Name,
                    $"shard {shard.Key} has no replica in sync: no server can take over from {master}",
                    $"do not restart {master} or drain its node until a replica is in sync");
            }
        }
    }

    static Finding? Evaluate(Examination exam, Member master, Member replica)
    {
        var logs = $"read the logs of {replica} and {master}";
        var info = replica.Server.Info;
        if (replica.Server.Myself.MasterId != master.Id)
        {
            return new(
                Urgency.Warning,
                Name,
                $"{replica} does not follow {master}, the master of its shard",
                exam.OperatorWill("attach it, unless it holds keys that no other has", logs));
        }

        if (info.IsMasterSyncInProgress || info.IsLoading)
        {
            return new(
                Urgency.Warning,
                Name,
                $"{replica} is copying all keys of {master}",
                $"wait; if the copy starts again and again, {logs}, and see the condition WritesSlowed");
        }

        if (!ServerHealth.IsInSyncWithItsShard(exam.View, replica))
        {
            var since = info.MasterLinkDownFor is { } down ? $" for {down.TotalSeconds:0} s" : "";
            return new(
                Urgency.Warning,
                Name,
                $"{replica} has had no link to {master}{since}",
                $"it reconnects by itself; if this lasts, {logs}, and check the network between them");
        }

        var ackAge = master.Server.Info.Replicas.FirstOrDefault(known => known.Ip == replica.Address)?.LagSeconds;
        var problem = BytesBehind(exam, master, replica) is { } bytes
            ? $"{replica} is more than a second and {ByteText.Of(bytes)} behind {master}"
            : ackAge >= MaxAckAgeSeconds ? $"{replica} has acknowledged nothing to {master} for {ackAge} s"
            : null;
        return problem is null ? null : new(
            Urgency.Warning,
            Name,
            $"{problem}: a failover would lose the writes that it lacks",
            "check its processor, its disk and the network; if the writes are too many, add shards");
    }

    /// <summary>
    /// Returns the lag in bytes, or null if the replica has reached its master's offset of a second ago. Bytes alone
    /// are no criterion, as a busy replica always lags a little.
    /// </summary>
    static long? BytesBehind(Examination exam, Member master, Member replica) =>
        exam.Facts.GetValueOrDefault(master.Pod.Name) is { Earlier.IsMaster: true } ahead
        && exam.Facts.GetValueOrDefault(replica.Pod.Name) is { Earlier: not null, Info.IsReplica: true } behind
        && behind.Info.ReplicaOffset < ahead.Earlier.MasterOffset
            ? ahead.Info.MasterOffset - behind.Info.ReplicaOffset
            : null;
}
