using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Migration;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>
/// Tracks the switch from announcing pod IPs to announcing per-pod Services (<c>spec.announce</c>). Each Service's
/// address is first written to the pods' files, so that the startup check (gate.sh) starts no empty server at an
/// address that a replica still follows. Then one replica announces its address as a canary. Then all do, also at
/// startup.
/// </summary>
public sealed class AddressState
{
    /// <summary>How long a cluster bus ping may go unanswered before the server counts as unreachable.</summary>
    static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(2);

    readonly ClusterView _view;

    AddressState(ClusterView view)
    {
        _view = view;
        var seen = view.Observation;
        Services = PodServices.Find(seen.Cluster, seen.Objects.Services);
        File = StartAddresses.Of(view.ConfigMap) is var file && file.ClusterUid == seen.ServersUid
            ? file
            : StartAddresses.Of(map: null);
        IsWanted = view.Spec.AnnouncesServices && !OldPods.NeedHostnames(view);
        Canary = IsWanted && !File.AreAnnounced && view.HadAllSlotsAssigned ? DescribeCanary() : null;
    }

    /// <summary>The per-pod Services, by pod name.</summary>
    public IReadOnlyDictionary<string, V1Service> Services { get; }

    /// <summary>Each pod's Service IP, and whether starting servers announce it, as stored in the ConfigMap.</summary>
    public StartAddresses File { get; }

    /// <summary>Whether servers should announce their Services' addresses.</summary>
    public bool IsWanted { get; }

    /// <summary>
    /// The canary test in which one replica announces its Service's address first; null unless a serving cluster is
    /// switching to Service addresses.
    /// </summary>
    public NewValue? Canary { get; }

    /// <summary>
    /// The Service IPs, and whether starting servers should announce them, to be written to the ConfigMap. A deleted
    /// Service's IP is kept while a server uses it, because the recreated Service may get it back.
    /// </summary>
    public StartAddresses NextFile
    {
        get
        {
            var byPod = new SortedDictionary<string, string>(
                File.ByPod.Where(entry => !Services.ContainsKey(entry.Key) && IsUsed(entry.Value)).ToDictionary(),
                StringComparer.Ordinal);
            foreach (var (pod, service) in Services)
            {
                byPod[pod] = service.Spec!.ClusterIP!;
            }

            return new StartAddresses(
                _view.Observation.ServersUid, byPod, IsWanted && Canary?.IsProven(_view) != false);
        }
    }

    public static AddressState Of(ClusterView view) =>
        view.GetOrCompute(nameof(AddressState), view => new AddressState(view));

    /// <summary>Returns the cluster IP of a member's Service; null if its pod has none.</summary>
    public string? ServiceOf(Member member) => Services.GetValueOrDefault(member.Pod.Name)?.Spec!.ClusterIP;

    /// <summary>
    /// Whether the server may announce its Service's address: the Service routes to it, and the ConfigMap has that
    /// address, so the pod's startup check (gate.sh) can look for replicas that still follow it.
    /// </summary>
    public bool MayAnnounce(Member member) =>
        ServiceOf(member) is { } address
        && File.ByPod.GetValueOrDefault(member.Pod.Name) == address
        && !_view.Observation.UnreachableServices.ContainsKey(member.Id);

    public bool IsUsed(string address) =>
        _view.Members.Any(member => member.AnnouncedAddress == address || member.Server.Info.MasterHost == address);

    /// <summary>
    /// Describes an overdue ping to the member; null if there is none. The operator cannot test the cluster bus itself.
    /// A network that masquerades Service traffic blocks the bus, as the NetworkPolicy admits only the cluster's pods.
    /// </summary>
    public string? FindUnansweredPing(Member member, TimeSpan within) => (
        from observer in IsPinged(member) ? _view.Members : []
        let line = observer.Server.NodeTable.Find(member.Id)
        where observer != member && line is { PingSentMs: > 0 }
        where observer.Server.Info.ClockMilliseconds - line.PingSentMs > within.TotalMilliseconds
        select $"was not reached by the gossip of {observer} at {line.Ip}:{line.BusPort}").FirstOrDefault();

    bool IsPinged(Member member) => _view.Tables.Any(table => table.Find(member.Id) is { PingSentMs: > 0 });

    NewValue DescribeCanary()
    {
        var servers = _view.Members.Where(MayAnnounce).ToList();
        return new NewValue(
            "spec.announce",
            nameof(AnnouncedAddresses.ServiceAddresses),
            servers,
            [.. _view.Members.Where(member => ServiceOf(member) is not { } address || !member.IsAnnouncedAt(address))],
            canary => AnnounceAddress.Of(canary, MayAnnounce(canary) ? ServiceOf(canary) : null))
        {
            IsDue = servers.Count > 0,

            // Every server pings every other one within half of cluster-node-timeout.
            ObservationPeriod = (RedisConfig.NodeTimeout(_view.Spec) / 2) + (2 * PingTimeout),
            FindHarm = canary => FindUnansweredPing(canary, PingTimeout),
        };
    }
}
