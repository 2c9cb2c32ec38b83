using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Storage;

/// <summary>
/// Has a server rewrite its append-only file after a full volume, as soon as there is room. Until then the server
/// might not start again from it (<see cref="AofRepair"/>).
/// </summary>
public static class RewriteAofs
{
    /// <summary>Servers look at their volumes every 10 s, and no watch tells of that.</summary>
    static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(5);

    /// <summary>Each attempt forks the server, and may fill the volume for a moment.</summary>
    static readonly TimeSpan BetweenAttempts = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from member in view.Members
        where !member.Pod.IsTerminating && AofRepair.IsDue(view, member)
        select Plan(view, member));

    static RuleResult Plan(ClusterView view, Member member)
    {
        var (info, noted, now) = (member.Server.Info, AofRepair.Of(member), view.Observation.At);
        if (member.Server.Volume == VolumeLevel.Full)
        {
            var note = AofRepair.Annotation.To(new(info.RunId, noted?.AskedAt, Counts: null));
            var what = $"record that the volume of {member} is full";
            var record = new WriteNote<V1Pod>(ObjectReference.Of(member.Pod.Pod), note, what);
            return Await(member, "it is rewritten once there is room: raise spec.storage.size") with
            {
                Steps = note.Changes(member.Pod.Pod) ? [record] : [],
            };
        }

        if (info.IsAofBehind)
        {
            return Await(member, "it is being rewritten");
        }

        if (!HasRoom(view, member))
        {
            return Await(member, "a new one may not fit beside it: raise spec.storage.size");
        }

        if (ForkRoom.FindLack(member) is { } lack)
        {
            return Await(member, $"a rewrite needs a fork. {lack}");
        }

        if (now - noted?.AskedAt < BetweenAttempts)
        {
            var logs = $"kubectl logs {member} -n {view.Observation.Key.Namespace} -c {ClusterNames.RedisContainer}";
            return Await(member, $"the last rewrite did not mend that, and is repeated within a minute: see {logs}");
        }

        var repair = new AofRepair(info.RunId, now, (info.DiskRefusals, info.AofRewrites, info.AofBaseSize));
        return Await(member, "it is being rewritten") with
        {
            Steps = [new RewriteAof(member.Reference, ObjectReference.Of(member.Pod.Pod), repair)],
        };
    }

    /// <summary>
    /// A rewrite that fills the volume makes a master refuse writes, and ends a replica. The new file is hardly larger
    /// than the old one, or than the keys in memory.
    /// </summary>
    static bool HasRoom(ClusterView view, Member member)
    {
        var info = member.Server.Info;
        var capacity = VolumeClaims.CapacityOf(view.Observation.ClaimOf(member.Pod.Name))?.Amount;

        // Some kinds of volumes hold more than their claims say.
        if (capacity is not { } size || info.AofSize > size)
        {
            return true;
        }

        var used = Math.Max(info.AofSize, member.Server.Volume == VolumeLevel.NearlyFull ? size * 0.8m : 0);
        return used + Math.Min(info.AofSize, info.KeyMemory) <= size * 0.95m;
    }

    static RuleResult Await(Member member, string next)
    {
        var message = $"do not delete {member}: a full volume may have damaged its append-only file, and {next}";
        return RuleResult.Of(new Wait("RewritingAof", message, LookAgain) { IsLocal = true });
    }
}
