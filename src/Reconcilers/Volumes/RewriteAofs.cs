using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Rewrites a server's append-only file after its volume was full, as soon as there is enough free space. Until then,
/// the server might fail to restart from that file (<see cref="AofRepair"/>).
/// </summary>
public static class RewriteAofs
{
    /// <summary>
    /// How soon to recheck a server whose AOF awaits repair. Servers check their free disk space every 10 s, which
    /// raises no watch event.
    /// </summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(5);

    /// <summary>The delay between rewrites. Each one forks the server, and may briefly fill the volume.</summary>
    static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from member in view.Members
        where !member.Pod.IsTerminating && AofRepair.IsDue(view, member)
        select Plan(view, member));

    static RuleResult Plan(ClusterView view, Member member)
    {
        var (info, recorded, now) = (member.Server.Info, AofRepair.Of(member), view.Observation.At);
        if (member.Server.Volume == VolumeLevel.Full)
        {
            var annotation = AofRepair.Annotation.To(new(info.RunId, recorded?.RequestedAt, Counts: null));
            var what = $"record that the volume of {member} is full";
            var record = new AnnotateObject<V1Pod>(ObjectReference.Of(member.Pod.Pod), annotation, what);
            return WaitFor(member, "it is rewritten once there is free space: raise spec.storage.size") with
            {
                Steps = annotation.Changes(member.Pod.Pod) ? [record] : [],
            };
        }

        if (info.IsAofBehind)
        {
            return WaitFor(member, "it is being rewritten");
        }

        if (!HasDiskSpace(view, member))
        {
            return WaitFor(member, "a new one may not fit beside it: raise spec.storage.size");
        }

        if (ForkHeadroom.DescribeShortage(member) is { } lack)
        {
            return WaitFor(member, $"a rewrite needs a fork. {lack}");
        }

        if (now - recorded?.RequestedAt < RetryInterval)
        {
            var logs = $"kubectl logs {member} -n {view.Observation.Key.Namespace} -c {ClusterNames.RedisContainer}";
            return WaitFor(member, $"the last rewrite did not repair it, and is repeated within a minute: see {logs}");
        }

        var repair = new AofRepair(info.RunId, now, (info.DiskErrorRejections, info.AofRewrites, info.AofBaseSize));
        return WaitFor(member, "it is being rewritten") with
        {
            Steps = [new RewriteAof(member.Reference, ObjectReference.Of(member.Pod.Pod), repair)],
        };
    }

    /// <summary>
    /// Whether the volume has space for a rewrite. Filling it makes a master reject writes and a replica exit. The new
    /// file is hardly larger than the old one, or than the keys in memory.
    /// </summary>
    static bool HasDiskSpace(ClusterView view, Member member)
    {
        var info = member.Server.Info;
        var capacity = VolumeClaims.CapacityOf(view.Observation.ClaimOf(member.Pod.Name))?.Amount;

        // Assume enough space if the size is unknown. Some kinds of volumes hold more than their PVCs report.
        if (capacity is not { } size || info.AofSize > size)
        {
            return true;
        }

        var used = Math.Max(info.AofSize, member.Server.Volume == VolumeLevel.NearlyFull ? size * 0.8m : 0);
        return used + Math.Min(info.AofSize, info.KeyMemory) <= size * 0.95m;
    }

    static RuleResult WaitFor(Member member, string next)
    {
        var message = $"do not delete {member}: a full volume may have damaged its append-only file, and {next}";
        return RuleResult.Of(new Wait("RewritingAof", message, RequeueDelay) { IsLocal = true });
    }
}
