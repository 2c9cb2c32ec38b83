using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Trials;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>
/// How far <c>spec.announce</c> has come. A Service gets its address. The address gets into the pods' files, so that
/// gates guard it. One replica announces its address for a trial. Then all servers do, also from their start.
/// </summary>
public sealed class AddressState
{
    /// <summary>A node that leaves a ping unanswered for so long is not reached.</summary>
    static readonly TimeSpan AnswersWithin = TimeSpan.FromSeconds(2);

    readonly ClusterView _view;

    AddressState(ClusterView view)
    {
        _view = view;
        var seen = view.Observation;
        Services = PodServices.Find(seen.Cluster, seen.Objects.Services);
        File = StartAddresses.Of(view.ConfigMap) is var file && file.ClusterUid == seen.ServersUid
            ? file
            : StartAddresses.Of(map: null);
        IsWanted = view.Spec.AnnouncesServices && ScriptState.Of(view).KnowServices;
        Trial = IsWanted && !File.AreAnnounced && view.HadAllSlotsAssigned ? DescribeTrial() : null;
    }

    /// <summary>The Service of each pod that has one.</summary>
    public IReadOnlyDictionary<string, V1Service> Services { get; }

    /// <summary>What servers start with today.</summary>
    public StartAddresses File { get; }

    /// <summary>False also while pods of the first release are left: their gate does not guard Services.</summary>
    public bool IsWanted { get; }

    /// <summary>Null unless a cluster that serves is switching to Service addresses.</summary>
    public NewValue? Trial { get; }

    /// <summary>The address of a deleted Service stays while a server uses it: the Service may get it back.</summary>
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

            return new StartAddresses(_view.Observation.ServersUid, byPod, IsWanted && Trial?.IsProven(_view) != false);
        }
    }

    public static AddressState Of(ClusterView view) =>
        view.GetOrDerive(nameof(AddressState), view => new AddressState(view));

    /// <summary>The address of a member's Service; null if its pod has none.</summary>
    public string? ServiceOf(Member member) => Services.GetValueOrDefault(member.Pod.Name)?.Spec!.ClusterIP;

    /// <summary>Whether gates guard the address of a member's Service, and that address leads to the member.</summary>
    public bool MayAnnounce(Member member) =>
        ServiceOf(member) is { } address
        && File.ByPod.GetValueOrDefault(member.Pod.Name) == address
        && !_view.Observation.UnreachedServices.ContainsKey(member.Id);

    public bool IsUsed(string address) =>
        _view.Members.Any(member => member.AnnouncedAddress == address || member.Server.Info.MasterHost == address);

    /// <summary>
    /// The operator cannot try the bus itself. A network that hides the senders of Service traffic closes it, as the
    /// NetworkPolicy admits only the cluster's pods there.
    /// </summary>
    public string? FindUnansweredPing(Member member, TimeSpan within) => (
        from witness in IsPinged(member) ? _view.Members : []
        let line = witness.Server.Nodes.Find(member.Id)
        where witness != member && line is { PingSentMs: > 0 }
        where witness.Server.Info.ClockMilliseconds - line.PingSentMs > within.TotalMilliseconds
        select $"was not reached by the gossip of {witness} at {line.Ip}:{line.BusPort}").FirstOrDefault();

    bool IsPinged(Member member) => _view.Tables.Any(table => table.Find(member.Id) is { PingSentMs: > 0 });

    NewValue DescribeTrial()
    {
        var servers = _view.Members.Where(MayAnnounce).ToList();
        return new NewValue(
            "spec.announce",
            nameof(AnnouncedAddresses.ServiceAddresses),
            servers,
            [.. _view.Members.Where(member => ServiceOf(member) is not { } address || !member.IsSettledAt(address))],
            first => AnnounceAddress.Of(first, MayAnnounce(first) ? ServiceOf(first) : null))
        {
            IsDue = servers.Count > 0,

            // Every node pings every other one within half of cluster-node-timeout.
            Watch = (RedisConfig.NodeTimeout(_view.Spec) / 2) + (2 * AnswersWithin),
            FindHarm = first => FindUnansweredPing(first, AnswersWithin),
        };
    }
}
