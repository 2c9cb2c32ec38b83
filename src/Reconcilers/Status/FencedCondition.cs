using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Builds the Fenced condition: whether <c>nodeLoss: Fast</c> protects every shard right now.</summary>
static class FencedCondition
{
    public static IEnumerable<Condition> Build(ClusterView view) =>
        FenceAnnotation.AreInUse(view) ? [FindBlockedWrites(view) ?? BuildProtection(view)] : [];

    /// <summary>
    /// Returns the requeue delay while a master refuses writes because it has no replica in contact (fencing), as no
    /// event signals a replica's return.
    /// </summary>
    public static TimeSpan? FindInterval(ClusterView view) =>
        FenceAnnotation.AreInUse(view) && FindBlockedWrites(view) is not null ? TimeSpan.FromSeconds(2) : null;

    static Condition? FindBlockedWrites(ClusterView view) => view.Masters.FirstOrDefault(master =>
        IsFenced(master) && master.Server is { Info.GoodReplicas: 0, Slots.IsEmpty: false }) is { } closed
        ? new(
            Fenced,
            false,
            "RefusingWrites",
            $"{closed} has no contact with a replica, and refuses writes while a replica may be elected elsewhere: "
            + "repair the network, or delete the Nodes that are off for good")
        : null;

    static Condition BuildProtection(ClusterView view)
    {
        if (view.Spec is { Paused: true } or { FencesMasters: false })
        {
            return new(Fenced, false, "Lifted", "spec.paused is true, or nodeLoss is no longer Fast");
        }

        if (MeshedCondition.Find(view).Any())
        {
            return new(Fenced, false, "Unprotected", "a service mesh hides lost nodes: see Meshed");
        }

        if (view.Observation.Environment?.Pod is { } own && ServiceMesh.Of(view.Observation.Cluster, own) is { } mesh)
        {
            return new(
                Fenced,
                false,
                "Unprotected",
                $"the operator's pod is in the service mesh {mesh.Name}, which hides lost nodes: give that pod the "
                + $"{(mesh.OptOut.IsLabel ? "label" : "annotation")} {mesh.OptOut.Key}={mesh.OptOut.Value}");
        }

        List<string> gaps =
        [
            .. from shard in Enumerable.Range(0, view.Spec.Shards)
               let gap = WhyUnprotected(view, shard)
               where gap is not null
               select $"shard {shard} {gap}",
        ];
        return gaps.Count == 0
            ? new(Fenced, true, "Fenced", "every master stops its writes when its node is cut off")
            : new(Fenced, false, "Unprotected", Join(gaps));
    }

    static string? WhyUnprotected(ClusterView view, int shard)
    {
        if (view.MasterOf(shard) is not { } master)
        {
            return "has no master that answers";
        }

        var replicas = view.MembersOf(shard).Where(member => member.Server.IsInSync).ToList();
        var isRecorded = FenceAnnotation.Of(view.StatefulSet(shard)) is { Proof: not null } recorded
            && recorded.Master == master.Id;
        return replicas.Count < view.Spec.ReplicasPerShard ? "waits for a replica"
            : replicas.Exists(replica => replica.Pod.NodeName == master.Pod.NodeName)
                ? $"has its master and a replica on node {master.Pod.NodeName}: see spec.scheduling.hosts"
            : Fence.HasForeignReplicas(master.Server.Info, replicas.Count)
                ? $"has an extra replication client on {master}"
            : isRecorded && IsFenced(master) ? null
            : "waits for its fence";
    }

    static bool IsFenced(Member master) => ReadOnlyMarker.Read(master.Server.Config) == Fence.MinReplicas;
}
