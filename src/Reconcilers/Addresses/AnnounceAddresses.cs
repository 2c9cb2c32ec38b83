using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>
/// Makes each server announce its Service's address once that Service routes to it, and its pod IP otherwise. A deleted
/// Service's address is dropped immediately, because another cluster's Service may get it next (law 6).
/// </summary>
public static class AnnounceAddresses
{
    /// <summary>
    /// How long a per-pod Service may fail to reach its pod before that is reported. It usually works within a second.
    /// </summary>
    static readonly TimeSpan RoutingTimeout = TimeSpan.FromMinutes(1);

    public static RuleResult Plan(ClusterView view)
    {
        var state = AddressState.Of(view);
        var isAbandoned =
            InvalidSpec.Of(view).Count == 0 && (!state.IsWanted || state.Canary?.Refuse(view) is not null);
        return RuleResult.Join(view.Members.Select(member => Plan(view, member, isAbandoned)));
    }

    static RuleResult Plan(ClusterView view, Member member, bool isAbandoned)
    {
        var state = AddressState.Of(view);
        var service = isAbandoned ? null : state.ServiceOf(member);
        if (member.AnnouncedAddress != member.Address && member.AnnouncedAddress != service)
        {
            return RuleResult.Of([AnnounceAddress.Of(member, service: null)]);
        }

        // Do not switch a terminating pod to its Service: the reconnects would disturb its master handover.
        return service is null || !state.IsWanted || member.Pod.IsTerminating ? RuleResult.Nothing
            : member.IsAnnouncedAt(service) && !view.Observation.UnreachableServices.ContainsKey(member.Id)
                ? ReportBlockedBus(view, member) with { Waits = AwaitGossip(view, member) }
            : SwitchToService(view, member, state.Services[member.Pod.Name]);
    }

    /// <summary>
    /// Moves a server to its Service's address. Until then it gets no slots and is not promoted, because clients may
    /// not reach it.
    /// </summary>
    static RuleResult SwitchToService(ClusterView view, Member member, V1Service service)
    {
        var (state, name) = (AddressState.Of(view), service.Metadata.Name);
        var why = view.Observation.UnreachableServices.GetValueOrDefault(member.Id);
        var isAtPod = member.AnnouncedAddress == member.Address;
        var age = new[] { member.Server.Info.Uptime, view.Observation.At - service.Metadata.CreationTimestamp }.Min();
        var message = why is null
            ? $"{member} is about to announce Service {name}"
            : $"Service {name} does not route to {member} yet";
        var wait = new Wait("AwaitingService", message, view.IntervalAfter(age!.Value))
        {
            BlocksReady = true,
            IsLocal = isAtPod,
        };
        if (why is not null && age > RoutingTimeout)
        {
            var refusal = Refuse($"the operator does not reach {member} through Service {name} ({why})");
            return new RuleResult(isAtPod ? [] : [AnnounceAddress.Of(member, service: null)], [wait], [refusal]);
        }

        var isDue = state.File.AreAnnounced && state.MayAnnounce(member) && IsRecorded(view, member);
        return new RuleResult(isDue ? [AnnounceAddress.Of(member, service.Spec!.ClusterIP)] : [], [wait], []);
    }

    /// <summary>
    /// Whether the operator's annotation about this server, if any, names its current pod. Until then the server must
    /// not announce another cluster bus port, because <c>ServerTrace</c> detects a restart by the initial one.
    /// </summary>
    static bool IsRecorded(ClusterView view, Member member) =>
        view.MemberAnnotations.All(recorded => recorded.Id != member.Id || recorded.PodUid == member.Pod.Uid);

    /// <summary>
    /// Keeps the Ready condition False until all servers have learned this server's new address by gossip, because its
    /// replicas reconnect when they learn it.
    /// </summary>
    static Wait[] AwaitGossip(ClusterView view, Member member) =>
        view.Tables.Any(table => table.Find(member.Id) is { } line && !member.MatchesAddress(line))
            ? [new("AwaitingService", $"{member} is announcing its Service", view.GossipInterval)
                { BlocksReady = true }]
            : [];

    /// <summary>
    /// Reports a server whose cluster bus pings go unanswered while no canary test of Service addresses runs. A new
    /// cluster skips that test, and the network may change after it.
    /// </summary>
    static RuleResult ReportBlockedBus(ClusterView view, Member member) =>
        AddressState.Of(view) is { Canary: null } state
        && member.Server.Info.Uptime > RoutingTimeout
        && state.FindUnansweredPing(member, RoutingTimeout) is { } harm
            ? RuleResult.Of([Refuse($"{member} {harm}")])
            : RuleResult.Nothing;

    static Refusal Refuse(string fault) => new(
        "ServiceUnreachable",
        $"spec.announce: {fault}: check kube-proxy and the network policies, or set spec.announce to PodAddresses");
}

/// <summary>Sets the address that a running server announces. Its peers and replicas reconnect there.</summary>
/// <param name="Server">The server.</param>
/// <param name="Service">The address of its Service; null to announce its pod IP.</param>
/// <param name="BusPort">The server's cluster bus port.</param>
public sealed record AnnounceAddress(ServerReference Server, string? Service, int BusPort) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("announce-address", Server.Pod);

    public string Description => $"have {Server} announce the address of its {(Service is null ? "pod" : "Service")}";

    public static AnnounceAddress Of(Member member, string? service) =>
        new(member.Reference, service, member.Server.BusPort);

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Without replica-announce-ip, a master lists a replica by its source address, which a Service may masquerade.
        var command = new RedisCommand(
            "CONFIG", "SET",
            "cluster-announce-ip", Service ?? Server.Endpoint.Host,
            "cluster-announce-bus-port", Service is null ? 0 : ClusterPorts.ServiceBus(BusPort),
            "replica-announce-ip", Server.Endpoint.Host);

        // This interrupts replication, so a master must first stop requiring a replica for writes (its fence). A return
        // to the pod IP proceeds even if that fails, because a deleted Service's address must be dropped.
        if (!await context.TryLiftFencesAsync(Servers) && Service is not null)
        {
            return StepOutcome.BlockedByFence(this);
        }

        var answer = await context.ExecuteAsync(Server, _ => null, [command], cancellationToken);
        return StepOutcome.Of(answer, $"{Server} did not take its address", new(StepResult.Done, Description));
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Server.Pod, server => server.Service = Service);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        Service is not null && AddressState.Of(view).File.AreAnnounced
            ? []
            : [this.AsConfigure("spec.announce", "change the address that servers announce")];
}
