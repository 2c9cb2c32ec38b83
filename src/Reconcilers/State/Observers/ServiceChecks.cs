namespace Slotwise.Reconcilers.State;

/// <summary>
/// Probes whether each pod's Service reaches its server. Open connections survive a broken Service, so gossip does not
/// reveal that new clients fail. Failure counts are kept only in memory, and reset when the operator restarts.
/// </summary>
public sealed class ServiceChecks
{
    /// <summary>
    /// How often a pod's Service is probed once its server announces that IP. Each probe opens a connection.
    /// </summary>
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    /// <summary>The probe timeout for a new Service. It often fails for a second; the next reconcile retries.</summary>
    static readonly TimeSpan NewServiceTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>The probe timeout for a Service in use: longer, so a busy operator sees no false failure.</summary>
    static readonly TimeSpan UsedServiceTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How many probes in a row must fail before a server stops announcing its Service's IP, as an address change
    /// disrupts its links.
    /// </summary>
    const int MaxFailures = 3;

    readonly Lock _lock = new();

    /// <summary>The last result of probing each pod's Service, by cluster and by the server's run_id.</summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, ProbeResult>> _last = [];

    /// <summary>Returns the members that must not announce their Service, each with the reason.</summary>
    internal async Task<IReadOnlyDictionary<NodeId, string>> FindUnreachableAsync(
        ClusterObservation seen, IReadOnlyList<V1Service> services, DetailObserver details)
    {
        var byPod = PodServices.Find(seen.Cluster, seen.Cluster.Spec.AnnouncesServices ? services : []);
        var members = Member.Of(seen.Pods.Where(pod => byPod.ContainsKey(pod.Name)));
        var before = Forget(seen.Key);
        var now = new SortedDictionary<string, ProbeResult>(StringComparer.Ordinal);
        var unreachable = new SortedDictionary<NodeId, string>();
        foreach (var (member, result) in members.Zip(await Task.WhenAll(members.Select(ProbeAsync))))
        {
            now[member.Server.Info.RunId] = result;
            if (result is { Error: { } error, Failures: >= MaxFailures })
            {
                unreachable[member.Id] = error;
            }
        }

        lock (_lock)
        {
            _last[seen.Key] = now;
        }

        return unreachable;

        async Task<ProbeResult> ProbeAsync(Member member)
        {
            var address = byPod[member.Pod.Name].Spec!.ClusterIP!;
            var isAnnounced = member.IsAnnouncedAt(address);
            var last = before?.GetValueOrDefault(member.Server.Info.RunId);
            if (isAnnounced && last is not null && (seen.At - last.At).Duration() < Interval)
            {
                return last;
            }

            // The Service is not at fault if the pod IP fails too, as when the server is at maxclients.
            var error =
                await details.ProbeAddressAsync(member, address, isAnnounced ? UsedServiceTimeout : NewServiceTimeout);
            var isFault = error is not null
                && (!isAnnounced || await details.ProbeAddressAsync(member, member.Address, NewServiceTimeout) is null);
            return new ProbeResult(
                seen.At, error, !isFault ? 0 : isAnnounced ? (last?.Failures ?? 0) + 1 : MaxFailures);
        }
    }

    /// <summary>Removes and returns the cluster's probe results.</summary>
    internal SortedDictionary<string, ProbeResult>? Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            return _last.Remove(cluster, out var known) ? known : null;
        }
    }

    internal sealed record ProbeResult(DateTimeOffset At, string? Error, int Failures);
}
