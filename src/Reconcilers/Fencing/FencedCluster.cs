using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>The data that <see cref="FenceWatch"/> keeps from a cluster's last reconcile.</summary>
sealed class FencedCluster(ClusterView view)
{
    public ClusterObservation Observation { get; } = view.Observation with { Pods = [] };

    public RedisCredentials? Login { get; } = Credentials.ForOperator(view.Observation.CredentialsSecret);

    /// <summary>
    /// Whether masters should be fenced. False while paused, as nobody would lift a fence after a replica's crash.
    /// </summary>
    public bool IsWanted { get; } =
        view.Spec is { FencesMasters: true, Paused: false } && !view.Spec.Config.ContainsKey(ReadOnlyMarker.Directive);

    public bool IsSetByUser { get; } =
        view.Spec.Config.TryGetValue(ReadOnlyMarker.Directive, out var configured)
        && $"{configured}" == $"{Fence.MinReplicas}";

    /// <summary>The pods that have an address, by shard.</summary>
    public ILookup<int, ServerReference> Servers { get; } = view.Observation.Pods
        .Where(pod => pod.Reference is not null)
        .ToLookup(pod => pod.Shard, pod => pod.Reference!);

    public IReadOnlyList<ClusterNode> Masters { get; } = [.. view.Masters.Select(master => master.Server.Myself)];

    /// <summary>
    /// The servers of shards that have never had a master with slots, and so cannot vote in elections.
    /// </summary>
    public IReadOnlyList<NodeId> Unused { get; } =
    [
        .. from entries in view.Observation.Objects.StatefulSets.Select(MemberAnnotation.ReadAll)
           where view.Observation.WasFormed && !entries.Any(entry => entry.IsMaster)
           from entry in entries
           select entry.Id,
    ];

    /// <summary>The servers whose processes are proven to have exited.</summary>
    public IReadOnlyList<NodeId> Exited { get; } =
    [
        .. from entry in view.MemberAnnotations
           where view.Find(entry.Id) is null && ServerFate.Of(view, entry.Id).Exit == ExitCertainty.Proven
           select entry.Id,
    ];
}
