using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Decides who keeps slots that several masters claim. Redis lets the higher epoch win, within 1.5 s, and deletes the
/// other claimants' keys. So claimants without keys release the slots first, which leaves nothing to delete.
/// </summary>
public static class SettleContestedSlots
{
    /// <summary>The time within which a restarted server learns the current slot owners.</summary>
    static readonly TimeSpan JustStarted = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        var released = new SlotGroups<Member>();
        var conflicts = new SlotGroups<string>();
        var waits = new SlotGroups<(string Reason, string Message)>();
        foreach (var dispute in FindDisputes(view))
        {
            var claimants = dispute.Claimants;
            var replaced = FindReplaced(view, claimants);
            foreach (var (slot, holders) in dispute.Slots)
            {
                if (replaced is not null)
                {
                    waits.Add(("Settling", $"{replaced} has not learned of its failover yet"), slot);
                }
                else if (holders.Unresponsive is { } unresponsive)
                {
                    waits.Add(("Asking", $"{unresponsive} did not report whether it holds keys of them"), slot);
                }
                else if (dispute.IsFailover)
                {
                    waits.Add(("Settling", $"the failover between {Names(claimants)} is not over yet"), slot);
                }
                else if (holders.Members.Count > 1 || holders.Members.Except(claimants).Any())
                {
                    conflicts.Add($"{Names(claimants)} claim them, {Names(holders.Members)} hold their keys", slot);
                }
                else if (dispute.WinnerOf(holders) is var winner && IsOutdated(winner, claimants))
                {
                    var others = Names([.. claimants.Where(claimant => claimant != winner)]);
                    var message = $"{winner} has just started and does not know of the newer claim of {others} yet";
                    waits.Add(("Settling", message), slot);
                }
                else
                {
                    foreach (var loser in claimants.Where(claimant => claimant != winner))
                    {
                        released.Add(loser, slot);
                    }
                }
            }
        }

        return new RuleResult(
            [.. released.Build().Select(group => new ReleaseSlots(group.Key.Reference, group.Slots))],
            [
                .. from item in waits.Build()
                   let message = $"several masters claim slots {item.Slots}: {item.Key.Message}"
                   select new Wait(item.Key.Reason, message, view.GossipInterval),
            ],
            [.. conflicts.Build().Select(group => Refuse(group.Slots, group.Key))]);
    }

    /// <summary>
    /// Groups the slots that several masters claim by their set of claimants. A group is decided together, because the
    /// keys in one of its slots show who owned its empty ones.
    /// </summary>
    static IEnumerable<Dispute> FindDisputes(ClusterView view) =>
        from slot in view.Owners.Contested
        let claimants = view.Owners.ClaimantsOf(slot).ToList()
        let holders = KeyHolders.Of(view, slot)
        group (claimants, slot, holders) by string.Join(' ', claimants.Select(claimant => claimant.Id)) into slots
        select new Dispute(slots.First().claimants, [.. slots.Select(item => (item.slot, item.holders))]);

    /// <summary>Returns a claimant that has been failed over, and to which Redis will rightly prefer another.</summary>
    static Member? FindReplaced(ClusterView view, IReadOnlyList<Member> claimants) =>
        claimants.FirstOrDefault(claimant => StaleCopies.HasOutdatedClaim(view, claimant)
            && claimants.Any(other => other.Server.Myself.ConfigEpoch > claimant.Server.Myself.ConfigEpoch));

    /// <summary>
    /// Whether <c>winner</c>, which would keep a slot that several masters claim, has just started with an outdated
    /// claim, as from an old volume. Its keys then prove nothing: clients may have deleted them since.
    /// </summary>
    static bool IsOutdated(Member winner, IReadOnlyList<Member> claimants) =>
        winner.Server.Info.Uptime < JustStarted && claimants.Any(claimant =>
            claimant.Shard != winner.Shard
            && claimant.Server.Myself.ConfigEpoch > winner.Server.Myself.ConfigEpoch
            && claimant.Server.Info.Uptime > winner.Server.Info.Uptime);

    static Refusal Refuse(SlotSet slots, string conflict) => new(
        "SlotConflict",
        $"slots {slots}: {conflict}; decide whose keys are right and have the others release the slots with "
        + "CLUSTER DELSLOTSRANGE")
    {
        HidesKeys = true,
    };

    static string Names(IReadOnlyList<Member> members) => string.Join(" and ", members);

    /// <summary>Slots that the same set of masters all claim to own, with the masters that hold keys of each.</summary>
    sealed record Dispute(IReadOnlyList<Member> Claimants, IReadOnlyList<(int Slot, KeyHolders Holders)> Slots)
    {
        readonly List<Member> _allHolders = [.. Slots.SelectMany(slot => slot.Holders.Members).Distinct()];

        /// <summary>
        /// Whether the masters that claim the same slots are all in one shard, and several hold keys, as during a
        /// failover. Redis resolves that itself.
        /// </summary>
        public bool IsFailover =>
            _allHolders.Count > 1 && Claimants.All(claimant => claimant.Shard == Claimants[0].Shard);

        /// <summary>
        /// Returns the claimant that keeps the slot: the one with keys in it. For an empty slot, it is the only
        /// claimant with keys in any disputed slot, so that an empty replacement server takes no part of its
        /// predecessor's shard. Otherwise it is the one that Redis would choose.
        /// </summary>
        public Member WinnerOf(KeyHolders slot) =>
            slot.Members is [var holder] ? holder
            : _allHolders is [var only] && Claimants.Contains(only) ? only
            : Claimants.OrderBy(claimant => claimant.Id).MaxBy(claimant => claimant.Server.Myself.ConfigEpoch)!;
    }
}

/// <summary>Makes a master release slots that another master claims too. It must hold no keys in them.</summary>
public sealed record ReleaseSlots(ServerReference Server, SlotSet Slots) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("release-slots", Server.Pod);

    public string Description => $"have {Server} release slots {Slots}, which another master owns";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        RedisCommand[] counts = [.. Slots.Select(ClusterCommands.CountKeysInSlot)];
        RedisCommand[] commands = [ClusterCommands.DelSlotsRange(Slots)];
        return StepOutcome.Of(
            await context.ExecuteAsync(Server, counts, Precondition, commands, cancellationToken),
            $"{Server} did not release slots {Slots}",
            StepOutcome.Done(
                "SlotsRenounced",
                $"{Server} released slots {Slots}, which another master claims, as it held no keys of them"));
    }

    string? Precondition(ClusterNodesTable nodes, IReadOnlyList<RespValue> counts) =>
        nodes.Myself is not { IsMaster: true } myself || !Slots.IsSubsetOf(myself.Slots)
            ? $"{Server} no longer claims all of the slots {Slots}"
        : !SlotCounts.WithKeys(Slots, counts).IsEmpty ? $"{Server} now holds keys of the slots that it was to release"
        : null;
}
