using Slotwise.Reconcilers.Planning;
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
        if (service is null || !state.IsWanted || member.IsSettledAt(service) || member.Pod.IsTerminating)
        {
            return RuleResult.Nothing;
        }

        var isDue = state.File.AreAnnounced && state.MayAnnounce(member) && IsNoted(view, member);
        return Await(view, member, state.Services[member.Pod.Name].Metadata) with
        {
            Steps = isDue ? [AnnounceAddress.Of(member, service)] : [],
        };
    }

    /// <summary>Until a node's new pod is noted, only its first bus port tells that it has restarted.</summary>
    static bool IsNoted(ClusterView view, Member member) =>
        view.Notes.All(note => note.Id != member.Id || note.PodUid == member.Pod.Uid);

    /// <summary>No slot and no master's role goes to a server that clients may not reach.</summary>
    static RuleResult Await(ClusterView view, Member member, V1ObjectMeta service)
    {
        var why = view.Observation.UnreachedServices.GetValueOrDefault(member.Id);
        var age = new[] { member.Server.Info.Uptime, view.Observation.At - service.CreationTimestamp }.Min()!.Value;
        var message = why is null
            ? $"{member} is about to announce Service {service.Name}"
            : $"Service {service.Name} does not lead to {member} yet";
        var wait = new Wait("AwaitingService", message, view.IntervalAfter(age))
        {
            HoldsReady = true,
            IsLocal = member.AnnouncedAddress == member.Address,
        };
        var refusal = new Refusal(
            "ServiceUnreachable",
            $"spec.announce: the operator does not reach {member} through Service {service.Name} ({why}): "
            + "check kube-proxy and the network policies, or set spec.announce to PodAddresses");
        return new RuleResult([], [wait], why is not null && age > LeadsWithin ? [refusal] : []);
    }
}

/// <summary>Sets the address of a running server. Other nodes and its replicas connect there anew.</summary>
/// <param name="Server">The server.</param>
/// <param name="Service">The address of its Service; null for the address of its pod.</param>
/// <param name="BusPort">The port on which it listens for gossip.</param>
public sealed record AnnounceAddress(ServerReference Server, string? Service, int BusPort) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public string Description => $"have {Server} announce the address of its {(Service is null ? "pod" : "Service")}";

    public static AnnounceAddress Of(Member member, string? service) =>
        new(member.Reference, service, member.Server.BusPort);

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // A master lists a replica by the sender of its connection, which a Service may hide.
        var command = new RedisCommand(
            "CONFIG", "SET",
            "cluster-announce-ip", Service ?? Server.Endpoint.Host,
            "cluster-announce-bus-port", Service is null ? 0 : ClusterPorts.ServiceBus(BusPort),
            "replica-announce-ip", Server.Endpoint.Host);
        var answer = await context.ExecuteAsync(Server, _ => null, [command], cancellationToken);
        return StepOutcome.Of(answer, $"{Server} did not take its address", new(StepResult.Done, Description));
    }
}
