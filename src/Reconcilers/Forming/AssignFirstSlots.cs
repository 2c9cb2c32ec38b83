using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Assigns the slots of a new cluster to its first masters. Each shard's share follows from the spec, so no master
/// waits for another. The rule does nothing once all slots have been assigned: an unowned slot then means a loss.
/// </summary>
/// <remarks>
/// An unresponsive server may own slots and hold keys. So slots are assigned only if every unresponsive pod has
/// provably never run a process, on a volume that was never written to, and no server lists a peer that may hold data
/// and belongs to none of the pods. For speed, a shard does not wait for all pods. A master that gets its slots within
/// 2 s of its start serves at 2 s. One that gets them later answers CLUSTERDOWN for another 5 s: after those 2 s, a
/// master without slots considers itself in a minority, and then serves only after cluster-node-timeout, at most 5 s
/// (Redis 7.0).
/// </remarks>
public static class AssignFirstSlots
{
    /// <summary>How long a shard waits for its preferred master pod before another pod becomes the master.</summary>
    static readonly TimeSpan FirstMasterTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The requeue interval while a new cluster waits for its pods and volumes, in case no watch reports a change.
    /// </summary>
    static readonly TimeSpan WatchFallback = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The longest gap between the creation of a PVC and of its first pod. One controller creates both.
    /// </summary>
    static readonly TimeSpan ClaimToPod = TimeSpan.FromSeconds(5);

    public static RuleResult Plan(ClusterView view) => view.HadAllSlotsAssigned
        ? RuleResult.Nothing
        : CheckUnknownServers(view) ?? CheckUnresponsivePods(view) ?? AssignShares(view);

    /// <summary>
    /// Whether this server is about to get its first slots. Until then it must not meet other servers, or Redis refuses
    /// to set its epoch.
    /// </summary>
    public static bool IsAwaitingSlots(ClusterView view, Member member) =>
        !view.HadAllSlotsAssigned
        && AcceptsEpoch(member)
        && member.Server.Slots.IsEmpty
        && member.Shard < view.Spec.Shards
        && FindFirstMaster(view, member.Shard)?.Id == member.Id;

    static RuleResult? CheckUnknownServers(ClusterView view)
    {
        // A replaced pod leaves behind an entry that never answers again. Once all pods answer, the unknown server is
        // none of them. If no server lists slots for it either, nothing can be lost.
        var allPodsAnswer = view.Observation.Pods.All(pod => pod.Server is not null) && !FindMissingPods(view).Any();
        var (witness, node) = view.EntriesWithoutMember()
            .FirstOrDefault(known => !allPodsAnswer || !known.Node.Slots.IsEmpty);
        if (witness is null)
        {
            return null;
        }

        var problem = $"{witness} knows server {node.Id} at {node.Ip}:{node.Port}, which belongs to none of the pods: "
            + "slots are not assigned while it may hold keys";
        if (!allPodsAnswer)
        {
            return RuleResult.Of(new Wait("UnknownNode", problem, view.GossipInterval));
        }

        var remedy = "bring that server back: restore its PVC, or raise spec.shards to what the volumes were made for";
        return RuleResult.Refuse("UnknownNode", $"{problem}; {remedy}");
    }

    /// <summary>Waits for unresponsive pods that may hold data, including those of surplus shards.</summary>
    static RuleResult? CheckUnresponsivePods(ClusterView view)
    {
        var unresponsive = view.Observation.Pods.FirstOrDefault(pod =>
            pod.Server is null && !(pod.NeverStarted && HasUnusedVolume(view, pod)));
        if (unresponsive is not null)
        {
            var message =
                $"waiting for {unresponsive.Name}, whose volume or memory may hold keys: {unresponsive.WhyNoAnswer}";
            return Await((unresponsive.Shard, unresponsive.Ordinal), message, RetryAfter(view, unresponsive));
        }

        if (view.Spec.Storage is not null && FindMissingPods(view).ToList() is [var place, ..])
        {
            var missing = ClusterNames.Pod(view.Observation.Key.Name, place.Shard, place.Ordinal);
            var message = $"waiting for {missing}: it does not exist yet, and its volume may have been used";
            return Await(place, message, WatchFallback);
        }

        return null;

        // Only in a new cluster does this wait count as a normal pod start. In an older one, even a new pod's does not.
        RuleResult Await((int, int) pod, string message, TimeSpan requeueAfter)
        {
            var isNew = NormalStartup.IsRecent(
                view.Observation.At - view.Observation.Cluster.Metadata.CreationTimestamp);
            return RuleResult.Of(new Wait("WaitingForPods", message, requeueAfter) { Pod = isNew ? pod : null });
        }
    }

    static IEnumerable<(int Shard, int Ordinal)> FindMissingPods(ClusterView view) =>
        from shard in Enumerable.Range(0, view.Spec.Shards)
        from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
        where view.Observation.Pod(shard, ordinal) is null
        select (shard, ordinal);

    /// <summary>
    /// Whether no server ever wrote to the pod's volume: the volume was created for this cluster, and the pod right
    /// after it. A later pod may be the second one on the volume, and the first may have owned slots.
    /// </summary>
    static bool HasUnusedVolume(ClusterView view, PodObservation pod)
    {
        if (view.Spec.Storage is null)
        {
            return true;
        }

        return view.Observation.ClaimOf(pod.Name) is { } claim
            && claim.Metadata.CreationTimestamp >= view.Observation.Cluster.Metadata.CreationTimestamp
            && pod.Pod.Metadata.CreationTimestamp - claim.Metadata.CreationTimestamp <= ClaimToPod;
    }

    /// <summary>
    /// Returns when to check an unresponsive pod again: after a short backoff if its container is running. Otherwise
    /// the delay is only a fallback, as a watch reports the container's start.
    /// </summary>
    static TimeSpan RetryAfter(ClusterView view, PodObservation pod) =>
        pod.Container?.State?.Running?.StartedAt is { } started
            ? ClusterView.Backoff(view.Observation.At - started)
            : WatchFallback;

    static RuleResult AssignShares(ClusterView view) => RuleResult.Join(SlotPartition.Split(view.Spec.Shards)
        .Select((share, shard) => Assign(view, shard, share.Except(view.OwnedSlots))));

    static RuleResult Assign(ClusterView view, int shard, SlotSet slots)
    {
        if (slots.IsEmpty)
        {
            return RuleResult.Nothing;
        }

        if (FindFirstMaster(view, shard) is not { } master)
        {
            if (view.Observation.Pod(shard, FirstMasters.Of(view)[shard]) is not { Server: not null } first)
            {
                // WaitForPods reports a pod that does not answer.
                return RuleResult.Nothing;
            }

            var message = $"waiting until {first.Name} has loaded its data, to assign slots {slots} to it";
            return RuleResult.Of(new Wait("Starting", message, view.GossipInterval));
        }

        if (master.Server is { Slots.IsEmpty: true, HoldsKeys: true })
        {
            var message = $"{master} holds keys but owns no slot: slots {slots} are not assigned to it, as that could "
                + "make old data visible; see UnexpectedKeys in docs/conditions.md";
            return RuleResult.Refuse("UnexpectedKeys", message);
        }

        return RuleResult.Of([new AssignSlots(master.Reference, slots, AcceptsEpoch(master) ? shard + 1 : null)]);
    }

    /// <summary>
    /// Returns the shard's slot owner, else the preferred pod or, after a timeout, the first that answers.
    /// </summary>
    static Member? FindFirstMaster(ClusterView view, int shard)
    {
        if (view.MasterOf(shard) is { } owner)
        {
            return owner;
        }

        var candidates = view.Members
            .Where(member => member.Shard == shard && member.Server is { IsMaster: true, Info.IsLoading: false })
            .ToList();
        var hasTimedOut = view.StatefulSet(shard)?.Metadata.CreationTimestamp is { } created
            && view.Observation.At - created > FirstMasterTimeout;
        return candidates.Find(member => member.Ordinal == FirstMasters.Of(view)[shard])
            ?? (hasTimedOut ? candidates.FirstOrDefault() : null);
    }

    /// <summary>
    /// Whether SET-CONFIG-EPOCH would succeed. Redis accepts it once, and only if the server knows no peer.
    /// </summary>
    static bool AcceptsEpoch(Member member) =>
        member.Server.KnowsNoOtherServer && member.Server.Cluster.CurrentEpoch == 0;
}

/// <summary>Assigns unowned slots to a master.</summary>
/// <param name="Epoch">
/// The initial config epoch, distinct for every master to avoid collisions. Null if the master would reject it.
/// </param>
public sealed record AssignSlots(ServerReference Master, SlotSet Slots, long? Epoch) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Master];

    public StepLabel Label => new("assign-slots", Master.Pod);

    public string Description => $"assign slots {Slots} to {Master}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        List<RedisCommand> commands = [ClusterCommands.AddSlotsRange(Slots)];
        if (Epoch is { } epoch)
        {
            commands.Add(ClusterCommands.SetConfigEpoch(epoch));
        }

        var answer = await context.ExecuteAsync(Master, CheckPrecondition, commands, cancellationToken);
        if (answer.Replies is not { } replies)
        {
            return StepOutcome.Skipped(answer.Reason);
        }

        if (replies[0].IsError)
        {
            return StepOutcome.Failed($"{Master} did not take slots {Slots}: {replies[0].AsText()}");
        }

        // A failed SET-CONFIG-EPOCH is harmless: Redis resolves epoch collisions itself, only a little later.
        var remark = replies.Count > 1 && replies[1].IsError ? $" (without epoch: {replies[1].AsText()})" : "";
        return StepOutcome.Done("SlotsAssigned", $"{Master} was given slots {Slots}{remark}");
    }

    string? CheckPrecondition(ClusterNodesTable nodes)
    {
        if (nodes.Myself is not { IsMaster: true })
        {
            return $"{Master} is no longer a master";
        }

        if (nodes.CoveredSlots.Overlaps(Slots))
        {
            return $"some of the slots {Slots} have an owner now";
        }

        return Epoch is not null && nodes.Nodes.Count > 1 ? $"{Master} knows other servers now" : null;
    }
}
