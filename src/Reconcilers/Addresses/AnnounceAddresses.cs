using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>
/// Has each running server announce its Service once that leads to the server, and else its pod. A server gives up
/// the address of a deleted Service at once: the next Service with that address may be another cluster's (law 6).
/// </summary>
public static class AnnounceAddresses
{
    /// <summary>Hosts mostly learn of a Service, or of its new pod, within a second.</summary>
    static readonly TimeSpan LeadsWithin = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        var state = AddressState.Of(view);
        var isGivenUp = InvalidSpec.Of(view).Count == 0 && (!state.IsWanted || state.Trial?.Refuse(view) is not null);
        return RuleResult.Join(view.Members.Select(member => Plan(view, member, isGivenUp)));
    }

    static RuleResult Plan(ClusterView view, Member member, bool isGivenUp)
    {
        var state = AddressState.Of(view);
        var service = isGivenUp ? null : state.ServiceOf(member);
        if (member.AnnouncedAddress != member.Address && member.AnnouncedAddress != service)
        {
            return RuleResult.Of([AnnounceAddress.Of(member, service: null)]);
        }

        // New connections would disturb the handover of a pod that ends.
        return service is null || !state.IsWanted || member.Pod.IsTerminating ? RuleResult.Nothing
            : member.IsSettledAt(service) && !view.Observation.UnreachedServices.ContainsKey(member.Id)
                ? ReportClosedBus(view, member) with { Waits = AwaitNews(view, member) }
            : Settle(view, member, state.Services[member.Pod.Name]);
    }

    /// <summary>The wait keeps slots and the master's role from a server that clients may not reach.</summary>
    static RuleResult Settle(ClusterView view, Member member, V1Service service)
    {
        var (state, name) = (AddressState.Of(view), service.Metadata.Name);
        var why = view.Observation.UnreachedServices.GetValueOrDefault(member.Id);
        var isAtPod = member.AnnouncedAddress == member.Address;
        var age = new[] { member.Server.Info.Uptime, view.Observation.At - service.Metadata.CreationTimestamp }.Min();
        var message = why is null
            ? $"{member} is about to announce Service {name}"
            : $"Service {name} does not lead to {member} yet";
        var wait = new Wait("AwaitingService", message, view.IntervalAfter(age!.Value))
        {
            HoldsReady = true,
            IsLocal = isAtPod,
        };
        if (why is not null && age > LeadsWithin)
        {
            var refusal = Refuse($"the operator does not reach {member} through Service {name} ({why})");
            return new RuleResult(isAtPod ? [] : [AnnounceAddress.Of(member, service: null)], [wait], [refusal]);
        }

        var isDue = state.File.AreAnnounced && state.MayAnnounce(member) && IsNoted(view, member);
        return new RuleResult(isDue ? [AnnounceAddress.Of(member, service.Spec!.ClusterIP)] : [], [wait], []);
    }

    /// <summary>NodeTrace detects a restart by the first bus port, so that stays until the new pod is noted.</summary>
    static bool IsNoted(ClusterView view, Member member) =>
        view.Notes.All(note => note.Id != member.Id || note.PodUid == member.Pod.Uid);

    /// <summary>Replicas connect anew when they hear of the address, so the cluster is not Ready before.</summary>
    static Wait[] AwaitNews(ClusterView view, Member member) =>
        view.Tables.Any(table => table.Find(member.Id) is { } line && !member.IsAt(line))
            ? [new("AwaitingService", $"{member} is announcing its Service", view.GossipInterval) { HoldsReady = true }]
            : [];

    /// <summary>A new cluster has no trial, and a network may change later.</summary>
    static RuleResult ReportClosedBus(ClusterView view, Member member) =>
        AddressState.Of(view) is { Trial: null } state
        && member.Server.Info.Uptime > LeadsWithin
        && state.FindUnansweredPing(member, LeadsWithin) is { } harm
            ? RuleResult.Of([Refuse($"{member} {harm}")])
            : RuleResult.Nothing;

    static Refusal Refuse(string fault) => new(
        "ServiceUnreachable",
        $"spec.announce: {fault}: check kube-proxy and the network policies, or set spec.announce to PodAddresses");
}

/// <summary>Sets the address of a running server. Other nodes and its replicas connect there anew.</summary>
/// <param name="Server">The server.</param>
/// <param name="Service">The address of its Service; null for the address of its pod.</param>
/// <param name="BusPort">The port on which it listens for gossip.</param>
public sealed record AnnounceAddress(ServerReference Server, string? Service, int BusPort) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("announce-address", Server.Pod);

    public string Description => $"have {Server} announce the address of its {(Service is null ? "pod" : "Service")}";

    public static AnnounceAddress Of(Member member, string? service) =>
        new(member.Reference, service, member.Server.BusPort);

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // A master lists a replica by its source address, which a Service may hide.
        var command = new RedisCommand(
            "CONFIG", "SET",
            "cluster-announce-ip", Service ?? Server.Endpoint.Host,
            "cluster-announce-bus-port", Service is null ? 0 : ClusterPorts.ServiceBus(BusPort),
            "replica-announce-ip", Server.Endpoint.Host);

        // The address of a deleted Service is given up at any price.
        if (!await context.TryLiftFencesAsync(Servers) && Service is not null)
        {
            return StepOutcome.FenceStands(this);
        }

        var answer = await context.ExecuteAsync(Server, _ => null, [command], cancellationToken);
        return StepOutcome.Of(answer, $"{Server} did not take its address", new(StepResult.Done, Description));
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Server.Pod, node => node.Service = Service);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        Service is not null && AddressState.Of(view).File.AreAnnounced
            ? []
            : [this.Configures("spec.announce", "change the address that servers announce")];
}
