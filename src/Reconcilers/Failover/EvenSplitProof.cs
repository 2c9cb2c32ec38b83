using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Proof that exactly half of the masters accept no writes (law 4), as when a zone with two of four masters is lost.
/// Neither half can hold an election. But a master that cannot reach a majority rejects writes, and elections rely on
/// nothing more, so a replica may be promoted without votes.
/// </summary>
/// <param name="Survivors">The responsive masters that own slots.</param>
/// <param name="LostMasters">The unresponsive masters.</param>
/// <param name="LostReplicas">The unresponsive replicas.</param>
/// <param name="MinPingAge">How long a ping must have gone unanswered.</param>
/// <param name="Since">When the oldest unanswered ping to a lost master was sent.</param>
/// <param name="Sets">The StatefulSets of the survivors.</param>
public sealed record EvenSplitProof(
    IReadOnlyList<ServerReference> Survivors,
    IReadOnlyList<NodeId> LostMasters,
    IReadOnlyList<NodeId> LostReplicas,
    TimeSpan MinPingAge,
    DateTimeOffset Since,
    IReadOnlyList<ObjectReference> Sets)
{
    /// <summary>
    /// The fewest masters with which a replica is promoted without votes after half of them are lost. With two masters,
    /// no second survivor could confirm that the lost one is not just busy.
    /// </summary>
    const int MinMasters = 4;

    /// <summary>
    /// Extra time before an unanswered ping proves that a cut-off master rejects writes, as its timers may fire late.
    /// </summary>
    static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    static readonly RedisCommand<RedisInfo> Clock = ServerCommands.Info("server");

    /// <summary>
    /// The highest cluster epoch known to a surviving master. It shows whether a handover can have completed, as that
    /// needs a survivor's vote, which raises the epoch.
    /// </summary>
    long Epoch { get; init; }

    /// <summary>
    /// Whether replicas may be promoted without votes once the lost masters provably accept no writes: exactly half of
    /// at least four masters are lost, and <c>spec.recovery.quorumLoss</c> is Auto.
    /// </summary>
    public static bool Covers(RedisClusterSpec spec, int lost, int masters) =>
        lost * 2 == masters && masters >= MinMasters && spec.Recovery.QuorumLoss == QuorumLossPolicy.Auto;

    /// <summary>
    /// Returns the proof that half of the masters are lost and accept no writes; null while there is none.
    /// </summary>
    public static EvenSplitProof? Of(ClusterView view) => view.GetOrCompute(nameof(EvenSplitProof), Find);

    /// <summary>
    /// Rechecks, against the API server and the surviving masters, that the lost half of the masters accepts no writes.
    /// Call it after recording the failover on the StatefulSet: if an operator runs on each side of a partition, at
    /// least one then sees the other's record.
    /// </summary>
    /// <returns>Why the proof no longer holds; null if it holds.</returns>
    public async Task<string?> RecheckAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            var sets = await Task.WhenAll(Sets.Select(set => LiveObjects.FindAsync<V1StatefulSet>(
                context.Kubernetes, new() { Name = set.Name, NamespaceProperty = set.Namespace }, cancellationToken)));
            if (sets.Any(MayHaveRival))
            {
                return "an unreachable replica may have been promoted";
            }
        }
        catch (KubernetesApiException e)
        {
            return $"could not check with the API server whether another replica was promoted: {e.Message}";
        }

        var objections = await Task.WhenAll(Survivors.Select(survivor => context.CheckAsync(
            survivor,
            [Clock],
            (nodes, replies) => LostMasters.All(id => nodes.Find(id)?.PingAgeAt(Clock.Read(replies[0])) >= MinPingAge)
                ? null
                : $"{survivor} is in contact with a lost master again",
            cancellationToken)));
        return objections.FirstOrDefault(objection => objection is not null);
    }

    /// <summary>
    /// Whether the observer's pings to an unreachable master are answered again, as when a partition has healed.
    /// </summary>
    public bool HasContactAgain(ClusterNodesTable nodes, RedisInfo observer) =>
        LostMasters.Any(id => nodes.Find(id) is { } master && master.PingAgeAt(observer) < MinPingAge);

    static EvenSplitProof? Find(ClusterView view)
    {
        var survivors = view.Masters.Where(master => !master.Server.Slots.IsEmpty).ToList();
        var unresponsive = FindUnresponsive(view);

        // Count unresponsive masters without slots too. On its side of the partition, such a master may own some: it
        // was replaced only on this side, or has just imported them.
        var masters = unresponsive.Where(one => one.Node.IsMaster).Select(one => one.Node.Id).Distinct().ToList();
        if (survivors.Count < masters.Count
            || survivors is []
            || !survivors.TrueForAll(survivor => Covers(view.Spec, masters.Count, survivor.Server.Cluster.Size)))
        {
            return null;
        }

        // A master pings within half the timeout, and marks the peer as failing after a full one. Gossip from any
        // server that reaches both sides would postpone that ping, so replicas count too.
        var minPingAge = (LongestTimeout(view) * 1.5) + Margin;
        if (!unresponsive.TrueForAll(one => one.For >= minPingAge))
        {
            return null;
        }

        var proof = new EvenSplitProof(
            survivors.ConvertAll(survivor => survivor.Reference),
            masters,
            [.. unresponsive.Select(one => one.Node.Id).Except(masters)],
            minPingAge,
            view.Observation.At - unresponsive.Where(one => one.Node.IsMaster).Max(one => one.For),
            [.. SetsOf(view, survivors).Select(set => ObjectReference.Of(set))])
        {
            Epoch = survivors.Max(survivor => survivor.Server.Cluster.CurrentEpoch),
        };
        return SetsOf(view, survivors).Any(proof.MayHaveRival) ? null : proof;
    }

    /// <summary>Returns all CLUSTER NODES entries for unresponsive servers that may still run or own slots.</summary>
    static List<(ClusterNode Node, TimeSpan For)> FindUnresponsive(ClusterView view) =>
    [
        .. from member in view.Members
           from node in member.Server.NodeTable.Nodes
           where !node.IsInHandshake && view.Find(node.Id) is null
           group (node, node.PingAgeAt(member.Server.Info)) by node.Id into entries
           where entries.Any(entry => !entry.node.Slots.IsEmpty)
               || ServerFate.Of(view, entries.Key).Exit != ExitCertainty.Proven
           from entry in entries
           select entry,
    ];

    /// <summary>
    /// Returns the longest cluster-node-timeout that any server may have. It exceeds the spec's while a large key
    /// migrates, or until a spec change is applied.
    /// </summary>
    static TimeSpan LongestTimeout(ClusterView view) => view.Members
        .Select(member => member.Server.Config.GetValueOrDefault("cluster-node-timeout"))
        .Select(text => TimeSpan.FromMilliseconds(long.TryParse(text, out var timeout) ? timeout : 0))
        .Append(RedisConfig.NodeTimeout(view.Spec))
        .Append(IsTimeoutRaised(view) ? RaisedTimeout.Max : TimeSpan.Zero)
        .Max();

    /// <summary>
    /// Whether an annotation says that cluster-node-timeout was raised to migrate a large key. Servers behind a
    /// partition keep the raised value after the others are reset.
    /// </summary>
    static bool IsTimeoutRaised(ClusterView view) =>
        view.Observation.Objects.StatefulSets.Where(view.IsOurs).Any(RaisedTimeout.Annotation.IsOn);

    static IEnumerable<V1StatefulSet> SetsOf(ClusterView view, List<Member> masters) =>
        masters.Select(master => view.StatefulSet(master.Shard)).OfType<V1StatefulSet>();

    /// <summary>
    /// Whether the StatefulSet records a failover that may have given the unreachable side of a partition one more
    /// master, and so a majority. An operator there may have promoted a replica, or a handover may have completed
    /// there. This side later records that as a failover from the unreachable replica back to its own master.
    /// </summary>
    bool MayHaveRival(V1StatefulSet? set) => FailoverHistory.Of(set).Entries.Any(entry =>
        MayHavePromotedRival(entry) || ShowsRivalAsFormerMaster(entry));

    bool MayHavePromotedRival(FailoverEntry failover)
    {
        var isHandoverWithoutVotes = Epoch <= failover.EpochBefore;
        return LostReplicas.Contains(failover.Candidate) && failover.At > Since - MinPingAge && !isHandoverWithoutVotes;
    }

    bool ShowsRivalAsFormerMaster(FailoverEntry failover) =>
        LostReplicas.Contains(failover.Master) && failover.At > Since + (MinPingAge / 2);
}
