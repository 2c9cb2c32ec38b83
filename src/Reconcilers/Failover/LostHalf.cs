using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Proof that exactly half of the masters take no writes (law 4), as after the loss of a zone with two of four. Neither
/// half can elect. But a master that reaches no majority stops its own writes, which is all that an election relies on.
/// </summary>
/// <param name="Survivors">The masters with slots that answer.</param>
/// <param name="Masters">The silent masters.</param>
/// <param name="Rivals">The silent replicas.</param>
/// <param name="Silence">For how long a ping must have gone unanswered.</param>
/// <param name="Since">When the oldest unanswered ping to a silent master was sent.</param>
/// <param name="Sets">The StatefulSets of the survivors.</param>
public sealed record LostHalf(
    IReadOnlyList<ServerReference> Survivors,
    IReadOnlyList<NodeId> Masters,
    IReadOnlyList<NodeId> Rivals,
    TimeSpan Silence,
    DateTimeOffset Since,
    IReadOnlyList<ObjectReference> Sets)
{
    /// <summary>One of two masters has no second witness, and may only be busy.</summary>
    const int LeastMasters = 4;

    /// <summary>For timers that tick late.</summary>
    static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    static readonly RedisCommand<RedisInfo> Clock = ServerCommands.Info("server");

    /// <summary>The newest that a survivor knows. A handover needs a survivor's vote, under a new epoch.</summary>
    long Epoch { get; init; }

    /// <summary>Whether the operator replaces so many masters that are lost at once, and which are half.</summary>
    public static bool Covers(RedisClusterSpec spec, int lost, int masters) =>
        lost * 2 == masters && masters >= LeastMasters && spec.Recovery.QuorumLoss == QuorumLossPolicy.Auto;

    /// <summary>Null while there is no such proof.</summary>
    public static LostHalf? Of(ClusterView view) => view.GetOrDerive(nameof(LostHalf), Find);

    /// <summary>
    /// For after the failover is noted. Of two operators on both sides, at least one then finds the other's note.
    /// </summary>
    /// <returns>Why the proof does not hold any more; null if it does.</returns>
    public async Task<string?> DoubtAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            var sets = await Task.WhenAll(Sets.Select(set => LiveObjects.FindAsync<V1StatefulSet>(
                context.Kubernetes, new() { Name = set.Name, NamespaceProperty = set.Namespace }, cancellationToken)));
            if (sets.Any(MayHaveRival))
            {
                return "a replica among the silent servers may have been promoted";
            }
        }
        catch (KubernetesApiException e)
        {
            return $"the API server does not say whether another replica was promoted: {e.Message}";
        }

        var doubts = await Task.WhenAll(Survivors.Select(survivor => context.CheckAsync(
            survivor,
            [Clock],
            (nodes, replies) => Masters.All(id => SilenceOf(nodes.Find(id), Clock.Read(replies[0])) >= Silence)
                ? null
                : $"{survivor} hears from a silent master again",
            cancellationToken)));
        return doubts.FirstOrDefault(doubt => doubt is not null);
    }

    /// <summary>Whether a server has heard from one of the silent masters since, as when the cut has healed.</summary>
    public bool IsHeardAgain(ClusterNodesTable nodes, RedisInfo observer) =>
        Masters.Any(id => nodes.Find(id) is { } master && SilenceOf(master, observer) < Silence);

    static LostHalf? Find(ClusterView view)
    {
        var survivors = view.Masters.Where(master => !master.Server.Slots.IsEmpty).ToList();
        var silent = FindSilent(view);

        // A master without slots may have some on its own side: it was replaced here, or has just imported them.
        var masters = silent.Where(one => one.Node.IsMaster).Select(one => one.Node.Id).Distinct().ToList();
        if (survivors.Count < masters.Count
            || survivors is []
            || !survivors.TrueForAll(survivor => Covers(view.Spec, masters.Count, survivor.Server.Cluster.Size)))
        {
            return null;
        }

        // A master pings within half the timeout, and gives up after a whole one. Any server that reaches both sides
        // would put that ping off by its gossip, so replicas count too.
        var silence = (LongestTimeout(view) * 1.5) + Margin;
        if (!silent.TrueForAll(one => one.For >= silence))
        {
            return null;
        }

        var half = new LostHalf(
            survivors.ConvertAll(survivor => survivor.Reference),
            masters,
            [.. silent.Select(one => one.Node.Id).Except(masters)],
            silence,
            view.Observation.At - silent.Where(one => one.Node.IsMaster).Max(one => one.For),
            [.. SetsOf(view, survivors).Select(set => ObjectReference.Of(set))])
        {
            Epoch = survivors.Max(survivor => survivor.Server.Cluster.CurrentEpoch),
        };
        return SetsOf(view, survivors).Any(half.MayHaveRival) ? null : half;
    }

    /// <summary>What each server knows of each node that does not answer, and that may run or owns slots.</summary>
    static List<(ClusterNode Node, TimeSpan For)> FindSilent(ClusterView view) =>
    [
        .. from member in view.Members
           from node in member.Server.Nodes.Nodes
           where !node.IsInHandshake && view.Find(node.Id) is null
           group (node, SilenceOf(node, member.Server.Info)) by node.Id into entries
           where entries.Any(entry => !entry.node.Slots.IsEmpty)
               || NodeFate.Of(view, entries.Key).End != ProcessEnd.Proven
           from entry in entries
           select entry,
    ];

    static TimeSpan SilenceOf(ClusterNode? node, RedisInfo observer) =>
        node is { PingSentMs: > 0 } and ({ IsPossiblyFailing: true } or { HasFailed: true })
            ? TimeSpan.FromMilliseconds(observer.ClockMilliseconds - node.PingSentMs ?? 0)
            : TimeSpan.Zero;

    /// <summary>Servers have a longer one while a large key moves, or until a change of the spec has arrived.</summary>
    static TimeSpan LongestTimeout(ClusterView view) => view.Members
        .Select(member => member.Server.Config.GetValueOrDefault("cluster-node-timeout"))
        .Select(text => TimeSpan.FromMilliseconds(long.TryParse(text, out var timeout) ? timeout : 0))
        .Append(RedisConfig.NodeTimeout(view.Spec))
        .Append(IsTimeoutRaised(view) ? RaisedTimeout.Longest : TimeSpan.Zero)
        .Max();

    /// <summary>A cut keeps the silent servers at the raised timeout, although the others have theirs back.</summary>
    static bool IsTimeoutRaised(ClusterView view) =>
        view.Observation.Objects.StatefulSets.Where(view.IsOurs).Any(RaisedTimeout.Annotation.IsOn);

    static IEnumerable<V1StatefulSet> SetsOf(ClusterView view, List<Member> masters) =>
        masters.Select(master => view.StatefulSet(master.Shard)).OfType<V1StatefulSet>();

    /// <summary>
    /// With one more master, the silent side has the majority. An operator there may have promoted a replica, or a
    /// handover may have ended there. This side records such a failover later as its own master's return.
    /// </summary>
    bool MayHaveRival(V1StatefulSet? set) => FailoverHistory.Of(set).Notes.Any(note =>
        (Rivals.Contains(note.Candidate) && note.At > Since - Silence && !(Epoch <= note.EpochBefore))
        || (Rivals.Contains(note.Master) && note.At > Since + (Silence / 2)));
}
