using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Finds a master for slots that were once assigned but that no master claims now: they were lost from nodes.conf or
/// deleted by hand, or their owner was forgotten. The slots go to the master that has their keys. If the owner and all
/// its replicas are gone, another master serves them empty, if there are no volumes or the user allows it.
/// </summary>
/// <remarks>
/// Gossip does not repair this. A master that lost its own slots, as by DELSLOTSRANGE, never gets them back, although
/// all other servers still list them as its own. ADDSLOTSRANGE on that master is enough. Slots that no server lists go
/// to whoever claims them: all servers accept the claim within 2 s, without a higher epoch (Redis 7.0).
/// </remarks>
public static class RecoverUnclaimedSlots
{
    public static RuleResult Plan(ClusterView view)
    {
        // A pod that does not answer may own the slots or hold their keys.
        var unclaimed = view.Owners.Claimed.Complement();
        if (!view.HadAllSlotsAssigned || unclaimed.IsEmpty || view.Unreachable.Count > 0)
        {
            return RuleResult.Nothing;
        }

        var decisions = new SlotGroups<Decision>();
        var free = SlotSet.Empty;
        var supposed = FindSupposedOwners(view, unclaimed);
        var (asked, held) = view.Observation.Keys;
        foreach (var slots in Split(unclaimed, [.. supposed.Select(node => node.Slots), asked, .. held.Values]))
        {
            var owners = supposed.Where(node => node.Slots.Overlaps(slots)).Select(node => node.Id).ToList();
            if (Decide(view, slots, owners) is { } decision)
            {
                decisions.Add(decision, slots);
            }
            else
            {
                free = free.Union(slots);
            }
        }

        // Slots that no server lists may have lost keys if a shard has no master left: it may have owned them.
        var isLoss = SurvivingCopies.FindLostMembers(view).Any();
        var alive = SurvivingCopies.FindInShardsWithoutMaster(view);
        foreach (var (master, slots) in Distribute(view, free))
        {
            var decision = alive is not null ? Decision.Wait($"their keys may be with {alive}")
                : isLoss ? ServeEmpty(view, master)
                : new Decision { Master = master };
            decisions.Add(decision, slots);
        }

        return ToResult(view, decisions.Build());
    }

    /// <summary>
    /// Returns the servers that anyone lists as owners of unclaimed slots, with all their listed slots.
    /// </summary>
    static List<(NodeId Id, SlotSet Slots)> FindSupposedOwners(ClusterView view, SlotSet unclaimed) =>
    [
        .. from node in view.Members.SelectMany(witness => witness.Server.NodeTable.Nodes)
           where node.Slots.Overlaps(unclaimed)
           group node.Slots by node.Id into owned
           orderby owned.Key
           select (owned.Key, owned.Aggregate((all, slots) => all.Union(slots))),
    ];

    /// <summary>Splits the slots into parts that each of the sets contains completely or not at all.</summary>
    static IEnumerable<SlotSet> Split(SlotSet slots, IEnumerable<SlotSet> sets)
    {
        IEnumerable<SlotSet> parts = [slots];
        foreach (var set in sets)
        {
            parts = [.. parts.Select(part => part.Intersect(set)), .. parts.Select(part => part.Except(set))];
            parts = [.. parts.Where(part => !part.IsEmpty)];
        }

        return parts.OrderBy(part => part.First());
    }

    /// <summary>
    /// Decides what to do with slots that no master claims, given the owners that other servers still list for them;
    /// null if neither CLUSTER NODES nor keys identify an owner.
    /// </summary>
    static Decision? Decide(ClusterView view, SlotSet slots, List<NodeId> owners)
    {
        var gone = owners.Where(id => view.Find(id) is null).Cast<NodeId?>().FirstOrDefault();
        if (gone is { } lost && FindObstacle(view, lost) is { } obstacle)
        {
            return obstacle;
        }

        return KeyHolders.Of(view, slots.First()) switch
        {
            { Unresponsive: { } unresponsive } =>
                Decision.Wait($"{unresponsive} did not report whether it holds keys of them"),
            { Members: [var holder] } => new Decision { Master = holder },
            { Members: [_, ..] holders } => Decision.Refuse(
                "SlotConflict",
                $"are claimed by no master, and {string.Join(" and ", holders)} hold keys of them: "
                + "decide whose keys are right and have that master claim the slots with CLUSTER ADDSLOTSRANGE"),
            _ when gone is { } owner =>
                FindSuccessor(view, owner) is { } successor ? ServeEmpty(view, successor) : null,
            _ when owners.Count == 0 => null,
            _ when FindMaster(view, owners) is { } master => new Decision { Master = master },
            _ => Decision.Wait("their owner is loading its data, or a replica is taking over from it"),
        };
    }

    /// <summary>
    /// Returns why the slots of a master that is gone may not yet be reassigned without their keys; null if they may.
    /// </summary>
    static Decision? FindObstacle(ClusterView view, NodeId owner)
    {
        if (view.Members.FirstOrDefault(member => member.Server.Myself.MasterId == owner) is { } replica)
        {
            return Decision.Wait(
                $"their owner, server {owner}, does not answer, and {replica} has not replaced it yet");
        }

        if (!view.Spec.ServesLostSlots)
        {
            var pod = ServerTrace.Of(view, owner) is { } trace ? $" ({trace.Pod})" : "";
            return Decision.Refuse(
                "SlotsLost",
                $"belong to server {owner}{pod}, which is gone with all its replicas: their keys are lost unless it "
                + "comes back with its volume. If an earlier cluster of this name had more shards and its volumes were "
                + "kept, raise spec.shards to that number. To abandon the keys and serve the slots empty, set "
                + "spec.recovery.lostSlots to Reassign");
        }

        return SurvivingCopies.FindPossibleCopy(view, owner) is { } alive
            ? Decision.Wait($"their keys may be with {alive}")
            : null;
    }

    /// <summary>Returns the master that has replaced the lost owner in its shard, if any.</summary>
    static Member? FindSuccessor(ClusterView view, NodeId owner)
    {
        var pod = ServerTrace.Of(view, owner)?.Pod ?? "";
        return view.Masters
            .Where(master => ClusterNames.IsPodOf(view.Observation.Key.Name, master.Shard, pod))
            .Where(master => !master.Server.Info.IsLoading)
            .MaxBy(master => master.Server.Slots.Count);
    }

    /// <summary>
    /// Returns the master with the highest epoch among these servers and their masters; null if none can serve slots.
    /// </summary>
    static Member? FindMaster(ClusterView view, List<NodeId> ids)
    {
        return ids.Select(MasterOf).OfType<Member>().MaxBy(master => master.Server.Myself.ConfigEpoch);

        Member? MasterOf(NodeId server) => view.Find(server) switch
        {
            { Server: { IsMaster: true, Info.IsLoading: false } } master => master,
            { Server.Myself.MasterId: { } id } when view.Find(id) is { Server.IsMaster: true } master => master,
            _ => null,
        };
    }

    /// <summary>Divides slots among the masters of all shards: those with the fewest slots get the most.</summary>
    static IEnumerable<(Member Master, SlotSet Slots)> Distribute(ClusterView view, SlotSet free)
    {
        var masters = Enumerable.Range(0, view.Spec.Shards)
            .Select(shard => view.MasterOf(shard)
                ?? view.Masters.FirstOrDefault(master => master.Shard == shard && !master.Server.Info.IsLoading))
            .OfType<Member>()
            .ToList();
        var shares = new int[masters.Count];
        var poorest = new PriorityQueue<int, (int Slots, int Index)>(
            masters.Select((master, index) => (index, (master.Server.Slots.Count, index))));
        for (var given = 0; given < free.Count && poorest.TryDequeue(out var index, out var owned); given++)
        {
            shares[index]++;
            poorest.Enqueue(index, (owned.Slots + 1, index));
        }

        foreach (var (master, count) in masters.Zip(shares).Where(share => share.Second > 0))
        {
            var share = free.Take(count);
            free = free.Except(share);
            yield return (master, share);
        }
    }

    /// <summary>
    /// Assigns slots whose keys are lost to this master, which serves them empty. Waits until the master knows the
    /// cluster's highest epoch, which it needs to outrank the slots' last owner.
    /// </summary>
    static Decision ServeEmpty(ClusterView view, Member master) =>
        view.Members.All(member => member.Server.Cluster.CurrentEpoch <= master.Server.Cluster.CurrentEpoch)
            ? new Decision { Master = master, IsLoss = true }
            : Decision.Wait($"{master} does not know of the last election yet");

    static RuleResult ToResult(ClusterView view, IReadOnlyList<(Decision Decision, SlotSet Slots)> decided) => new(
        [
            // A master that restarted empty gets no slots: its replica has the keys and is about to be promoted. Slots
            // with keys come first, because a server gets only one step per reconcile.
            .. from item in decided
               let master = item.Decision.Master
               let isLoss = item.Decision.IsLoss
               where master is not null && (isLoss || !LostMaster.IsEmptied(view, master))
               orderby isLoss
               let misattributed = master.Server.NodeTable.CoveredSlots.Intersect(item.Slots)
               select new RecoverSlots(master.Reference, item.Slots, misattributed)
               {
                   IsLoss = isLoss,
                   RaisesEpoch = isLoss && master.Server.Slots.IsEmpty,
               },
        ],
        [
            .. from item in decided
               where item.Decision.WaitsFor is not null
               let message = $"no master claims slots {item.Slots}: {item.Decision.WaitsFor}"
               select new Wait("Uncovered", message, view.GossipInterval),
        ],
        [
            // Refusals about lost keys precede those about slot conflicts: the first sets the conditions' reason.
            .. from item in decided
               let refusal = item.Decision.Refusal
               where refusal is not null
               orderby refusal.Reason == "SlotConflict"
               let advice = RestoreAdvice(view, refusal, item.Slots)
               select refusal with { Message = $"slots {item.Slots} {refusal.Message}{advice}" },
        ]);

    static string RestoreAdvice(ClusterView view, Refusal refusal, SlotSet slots) =>
        refusal.Reason != "SlotsLost" ? ""
        : $". To refill them from a backup{(view.Spec.Backup is null ? ", set spec.backup.store and" : ",")} then run "
            + RestoreCommands.AfterLoss(view.Observation.Key, slots);

    /// <summary>What to do with slots that no master claims: assign them, wait, or leave them to the user.</summary>
    sealed record Decision
    {
        public Member? Master { get; init; }

        /// <summary>Whether the keys are lost, so that the master serves the slots empty.</summary>
        public bool IsLoss { get; init; }

        public string? WaitsFor { get; init; }

        /// <summary>The refusal to report. Its message gets a prefix: "slots 0-5460 MESSAGE".</summary>
        public Refusal? Refusal { get; init; }

        public static Decision Wait(string reason) => new() { WaitsFor = reason };

        public static Decision Refuse(string reason, string message) =>
            new() { Refusal = new Refusal(reason, message) };
    }
}
