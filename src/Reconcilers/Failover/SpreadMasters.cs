using System.Security.Cryptography;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Spreads masters over nodes and zones again after failovers have brought them together, one handover at a time.
/// Co-located masters work just as well, but make the next failure worse.
/// </summary>
/// <remarks>
/// The rule first records the masters in an annotation, and hands over only once they have been unchanged for five
/// minutes. That limits it to one handover in that time, lets elections expire, and survives an operator restart.
/// </remarks>
public static class SpreadMasters
{
    /// <summary>
    /// How long the masters must be unchanged: more than four times the maximum cluster-node-timeout.
    /// </summary>
    static readonly TimeSpan StablePeriod = TimeSpan.FromMinutes(5);

    public static RuleResult Plan(ClusterView view)
    {
        if (view.StatefulSet(0) is not { } firstSet || !view.IsFormed)
        {
            return RuleResult.Nothing;
        }

        var masters = MastersOf(view);
        if (masters.Count < view.Spec.Shards || Choose(view, masters) is not { } handover)
        {
            return !ColocatedMasters.Annotation.IsOn(firstSet)
                ? RuleResult.Nothing
                : RuleResult.Of([Annotate(firstSet, null, "masters are spread as well as they can be")]);
        }

        var (master, candidate) = handover;
        var hash = Fingerprint(masters);
        if (ColocatedMasters.Annotation.Read(firstSet) is not { } colocated || colocated.MastersHash != hash)
        {
            var purpose = $"masters share nodes or zones: {candidate} will take over from {master} if nothing changes";
            return RuleResult.Of([Annotate(firstSet, new(hash, view.Observation.At), purpose)]);
        }

        // Use only the plan's steps, not its waits, so that a delayed handover does not mark the cluster as
        // Reconciling. A later reconcile retries.
        return view.Observation.At - colocated.Since >= StablePeriod && view.StatefulSet(master.Shard) is { } set
            ? RuleResult.Of(Handovers.Plan(view, set, master, [candidate], "masters share a node or a zone").Steps)
            : RuleResult.Nothing;
    }

    /// <summary>Whether a handover would spread the masters better, and the spec allows it.</summary>
    public static bool CanSpread(ClusterView view) => Choose(view, MastersOf(view)) is not null;

    static List<Member> MastersOf(ClusterView view) =>
        [.. Enumerable.Range(0, view.Spec.Shards).Select(view.MasterOf).OfType<Member>()];

    static (Member Master, Member Candidate)? Choose(ClusterView view, List<Member> masters)
    {
        var scheduling = view.Spec.Scheduling;
        if (!scheduling.Respread || (scheduling is { Hosts: Spread.None, Zones: Spread.None }))
        {
            return null;
        }

        var candidates = masters.ConvertAll(master => view.MembersOf(master.Shard)
            .Where(member => member.Id != master.Id)
            .Where(member => !member.Server.IsMaster && ServerHealth.IsReady(view, member))
            .ToList());
        var shards = masters.Zip(candidates, (master, replicas) =>
            new ShardLocations(PlaceOf(master), [.. replicas.Select(PlaceOf)]));
        return MasterSpread.Choose([.. shards]) is { } move
            ? (masters[move.Shard], candidates[move.Shard][move.Candidate])
            : null;

        PodLocation PlaceOf(Member member) => PodLocation.Of(view.Observation, member.Pod);
    }

    static ChangeStatefulSet Annotate(V1StatefulSet set, ColocatedMasters? colocated, string purpose) =>
        new(ObjectReference.Of(set), [ColocatedMasters.Annotation.To(colocated)], purpose) { IsClusterWide = true };

    /// <summary>Returns a short hash of the masters' node IDs, which is stored to detect a change of masters.</summary>
    static string Fingerprint(IEnumerable<Member> masters)
    {
        var ids = string.Join(',', masters.Select(master => master.Id));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(ids)))[..16];
    }
}
