using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Introduces all servers to each other with CLUSTER MEET, as gossip alone would take seconds. Between servers that
/// know each other, MEET only carries the sender's role and slots, but within 100 ms, while the next ping may be 7 s
/// away. So a server sends MEET again to peers with an outdated view of it. Six servers agree after 0.2 s.
/// </summary>
/// <remarks>
/// Only servers that answer, are not loading and have proved their identity meet, and the step verifies it again.
/// Servers with a new address are introduced too: when all pods restart at once, none finds another on its own.
/// </remarks>
public static class IntroduceServers
{
    /// <summary>The most MEETs that one server sends per reconcile. Gossip and later reconciles do the rest.</summary>
    const int MaxMeets = 64;

    /// <summary>
    /// The most servers for which both servers of a pair send CLUSTER MEET to each other. That saves a gossip tick but
    /// opens twice the connections, which would delay the forming of a cluster of 50 servers by one second.
    /// </summary>
    const int SmallCluster = 20;

    /// <summary>
    /// How long after a server's start CLUSTER MEET is repeated to spread role and slot changes quickly. Later, the
    /// regular gossip pings are fast enough.
    /// </summary>
    static readonly TimeSpan StartupPeriod = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        if (view.AllAgreeOnRoles && view.Tables.All(table => view.Members.All(member => IsUpToDate(table, member))))
        {
            return RuleResult.Nothing;
        }

        var members = view.Members
            .Where(member => !member.Server.Info.IsLoading && !AssignFirstSlots.IsAwaitingSlots(view, member))
            .ToList();
        var isStartingUp = view.ShortestUptime < StartupPeriod;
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
                var mustMeet = isKnown
                    ? isStartingUp && IsBehind(view, receiver, sender)
                    : members.Count <= SmallCluster || Knows(receiver, sender) || GoesFirst(sender, receiver);
                if (mustMeet && peers.Count < MaxMeets && !IsInHandshakeWith(sender, receiver))
                {
                    peers.Add(new Peer(receiver.Reference, receiver.Server.BusPort));
                }
            }

            if (peers.Count > 0)
            {
                steps.Add(new MeetServers(sender.Reference, peers));
            }
        }

        return allKnown
            ? RuleResult.Of(steps)
            : new RuleResult(
                steps,
                [new Wait("Meeting", $"{members.Count} servers are meeting each other", view.GossipInterval)],
                []);
    }

    /// <summary>Whether a CLUSTER NODES table lists the member with its current address and all its slots.</summary>
    static bool IsUpToDate(ClusterNodesTable table, Member member) =>
        table.Find(member.Id) is { } entry && LeadsTo(entry, member) && member.Server.Slots.IsSubsetOf(entry.Slots);

    /// <summary>Whether a server's CLUSTER NODES lists the other at its current address.</summary>
    static bool Knows(Member server, Member other) =>
        server.Server.NodeTable.Find(other.Id) is { } entry && LeadsTo(entry, other);

    static bool LeadsTo(ClusterNode entry, Member member) =>
        entry is { IsInHandshake: false, HasNoAddress: false } && member.MatchesAddress(entry);

    /// <summary>
    /// Picks which of two servers sends CLUSTER MEET in a large cluster, where two MEETs would open a needless
    /// connection. The sender learns the other's slots first, so the server without slots sends.
    /// </summary>
    static bool GoesFirst(Member sender, Member receiver) =>
        sender.Server.Slots.IsEmpty == receiver.Server.Slots.IsEmpty
            ? sender.Id < receiver.Id
            : sender.Server.Slots.IsEmpty;

    static bool IsInHandshakeWith(Member sender, Member receiver) =>
        sender.Server.NodeTable.Nodes.Any(node => node.IsInHandshake && node.Ip == receiver.Address);

    /// <summary>
    /// Whether a server has an outdated view of the other's role or slots, which a MEET would correct.
    /// </summary>
    static bool IsBehind(ClusterView view, Member server, Member other)
    {
        if (server.Server.NodeTable.Find(other.Id) is not { IsInHandshake: false } believed)
        {
            return false;
        }

        var truth = other.Server.Myself;
        if (believed.IsMaster != truth.IsMaster || believed.MasterId != truth.MasterId)
        {
            // Masters must learn whose replica a server is before they can vote for it, so they get the MEET first.
            // Informing all servers at once would flood a large cluster.
            return server.Server is { IsMaster: true, Slots.IsEmpty: false } || view.IsFormed;
        }

        // Skip slots for which a MEET would not help: a server ignores claims to slots that it imports, or that another
        // server claims with a higher epoch.
        var missing = truth.Slots
            .Except(believed.Slots)
            .Except(SlotSet.Of([.. server.Server.Myself.Importing.Select(open => open.Slot)]));
        return !missing.IsEmpty && !missing.Overlaps(server.Server.NodeTable.CoveredSlots);
    }
}

/// <summary>Has a server send CLUSTER MEET to its peers, so that they learn its address, role and slots.</summary>
public sealed record MeetServers(ServerReference Sender, IReadOnlyList<Peer> Peers) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Sender];

    public StepLabel Label => new("meet-servers", Sender.Pod);

    public string Description => $"have {Sender} meet {string.Join(", ", Peers.Select(peer => peer.Server.Pod))}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (commands, objection) = await MeetCommands.BuildAsync(Peers, context, cancellationToken);
        if (commands.Count == 0)
        {
            return StepOutcome.Skipped($"{Sender} met no other server: {objection}");
        }

        return StepOutcome.Of(
            await context.ExecuteAsync(Sender, _ => null, commands, cancellationToken),
            $"{Sender} refused to meet others",
            new StepOutcome(StepResult.Done, $"{Sender} sent CLUSTER MEET to {Plural.Of(commands.Count, "server")}"));
    }
}

static class MeetCommands
{
    /// <summary>
    /// Builds CLUSTER MEET for each peer whose identity can be verified now. Redis accepts any server that it meets,
    /// even one of another cluster that has a former pod's address (redis #6174).
    /// </summary>
    public static async Task<(IReadOnlyList<RedisCommand> Commands, string? Objection)> BuildAsync(
        IReadOnlyList<Peer> peers,
        StepContext context,
        CancellationToken cancellationToken)
    {
        var objections = await Task.WhenAll(peers.Select(peer => context.VerifyAsync(peer.Server, cancellationToken)));
        var commands = new List<RedisCommand>(peers.Count);
        foreach (var (peer, objection) in peers.Zip(objections))
        {
            if (objection is null)
            {
                var endpoint = peer.Server.Endpoint;
                commands.Add(ClusterCommands.Meet(endpoint.Host, endpoint.Port, peer.BusPort));
            }
        }

        return (commands, objections.FirstOrDefault(objection => objection is not null));
    }
}
