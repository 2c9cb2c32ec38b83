using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Introduces all nodes to each other at once, as gossip alone would take seconds. Between nodes that already know
/// each other, CLUSTER MEET only carries the role and slots of its sender. It does so within 100 ms, where the next
/// ping may be 7 s away. So a node whose news others lack greets them a second time. Six nodes agree after 0.2 s.
/// </summary>
/// <remarks>
/// Only servers that answer, are not loading and have proved who they are meet. The step has them prove it again.
/// Nodes with a new address are introduced, too: when all pods restart at once, no node finds another on its own.
/// </remarks>
public static class IntroduceNodes
{
    /// <summary>How many others one server greets in a pass. Gossip and later passes do the rest.</summary>
    const int MaxGreetings = 64;

    /// <summary>
    /// Up to this many nodes greet each other in both directions. It saves a tick of gossip, but opens twice the
    /// connections: 50 nodes would lose a second by it.
    /// </summary>
    const int SmallCluster = 20;

    /// <summary>
    /// How long after the start of a server its news is spread by greetings. Later, pings are soon enough.
    /// </summary>
    static readonly TimeSpan Youth = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        if (view.AllAgreeOnRoles && view.Tables.All(table => view.Members.All(member => IsUpToDate(table, member))))
        {
            return RuleResult.Nothing;
        }

        var members = view.Members
            .Where(member => !member.Server.Info.IsLoading && !AssignFirstSlots.IsAwaitingSlots(view, member))
            .ToList();
        var isYoung = view.ShortestUptime < Youth;
        var allKnown = true;
        var steps = new List<IStep>();
        foreach (var sender in members)
        {
            var peers = new List<Peer>();
            foreach (var receiver in members)
            {
                if (ReferenceEquals(sender, receiver))
                {
                    continue;
                }

                var isKnown = Knows(sender, receiver);
                allKnown &= isKnown;
                var mustGreet = isKnown
                    ? isYoung && IsBehind(view, receiver, sender)
                    : members.Count <= SmallCluster || Knows(receiver, sender) || GoesFirst(sender, receiver);
                if (mustGreet && peers.Count < MaxGreetings && !IsGreeting(sender, receiver))
                {
                    peers.Add(new Peer(receiver.Reference, receiver.Server.BusPort));
                }
            }

            if (peers.Count > 0)
            {
                steps.Add(new MeetNodes(sender.Reference, peers));
            }
        }

        return allKnown
            ? RuleResult.Of(steps)
            : new RuleResult(
                steps,
                [new Wait("Meeting", $"{members.Count} servers are meeting each other", view.GossipInterval)],
                []);
    }

    /// <summary>Whether a table has the member with its current address and all its slots.</summary>
    static bool IsUpToDate(ClusterNodesTable table, Member member) =>
        table.Find(member.Id) is { } entry && LeadsTo(entry, member) && member.Server.Slots.IsSubsetOf(entry.Slots);

    /// <summary>Whether a node has the other in its table, at its current address.</summary>
    static bool Knows(Member node, Member other) =>
        node.Server.Nodes.Find(other.Id) is { } entry && LeadsTo(entry, other);

    static bool LeadsTo(ClusterNode entry, Member member) =>
        entry is { IsInHandshake: false, HasNoAddress: false } && member.IsAt(entry);

    /// <summary>
    /// Which of two nodes that do not know each other greets in a large cluster, as two greetings would open a
    /// connection too many. The sender learns the other's slots first, so the one without slots goes first.
    /// </summary>
    static bool GoesFirst(Member sender, Member receiver) =>
        sender.Server.Slots.IsEmpty == receiver.Server.Slots.IsEmpty
            ? sender.Id < receiver.Id
            : sender.Server.Slots.IsEmpty;

    static bool IsGreeting(Member sender, Member receiver) =>
        sender.Server.Nodes.Nodes.Any(node => node.IsInHandshake && node.Ip == receiver.Address);

    /// <summary>Whether a node has not heard yet what the other says of itself, and would believe it.</summary>
    static bool IsBehind(ClusterView view, Member node, Member other)
    {
        if (node.Server.Nodes.Find(other.Id) is not { IsInHandshake: false } believed)
        {
            return false;
        }

        var truth = other.Server.Myself;
        if (believed.IsMaster != truth.IsMaster || believed.MasterId != truth.MasterId)
        {
            // Voters need to know first whom a replica follows. Telling all nodes at once would flood a large cluster.
            return node.Server is { IsMaster: true, Slots.IsEmpty: false } || view.IsFormed;
        }

        // A node believes no news of slots that it imports, nor of slots that another node claims with a higher epoch.
        var missing = truth.Slots
            .Except(believed.Slots)
            .Except(SlotSet.Of([.. node.Server.Myself.Importing.Select(open => open.Slot)]));
        return !missing.IsEmpty && !missing.Overlaps(node.Server.Nodes.CoveredSlots);
    }
}

/// <summary>Has a server greet others, so that they know each other and hear its newest role and slots.</summary>
public sealed record MeetNodes(ServerReference Sender, IReadOnlyList<Peer> Peers) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Sender];

    public StepLabel Label => new("meet-servers", Sender.Pod);

    public string Description => $"have {Sender} meet {string.Join(", ", Peers.Select(peer => peer.Server.Pod))}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (commands, doubt) = await Greetings.BuildAsync(Peers, context, cancellationToken);
        if (commands.Count == 0)
        {
            return StepOutcome.Skipped($"{Sender} met no other server: {doubt}");
        }

        return StepOutcome.Of(
            await context.ExecuteAsync(Sender, _ => null, commands, cancellationToken),
            $"{Sender} refused to meet others",
            new StepOutcome(StepResult.Done, $"{Sender} greeted {Plural.Of(commands.Count, "server")}"));
    }
}

static class Greetings
{
    /// <summary>
    /// CLUSTER MEET for each peer that proves now who it is. Redis accepts any node that it meets, also one of another
    /// cluster that has the address of a former pod (redis #6174).
    /// </summary>
    public static async Task<(IReadOnlyList<RedisCommand> Commands, string? Doubt)> BuildAsync(
        IReadOnlyList<Peer> peers,
        StepContext context,
        CancellationToken cancellationToken)
    {
        var doubts = await Task.WhenAll(peers.Select(peer => context.VerifyAsync(peer.Server, cancellationToken)));
        var commands = new List<RedisCommand>(peers.Count);
        foreach (var (peer, doubt) in peers.Zip(doubts))
        {
            if (doubt is null)
            {
                var endpoint = peer.Server.Endpoint;
                commands.Add(ClusterCommands.Meet(endpoint.Host, endpoint.Port, peer.BusPort));
            }
        }

        return (commands, doubts.FirstOrDefault(doubt => doubt is not null));
    }
}
