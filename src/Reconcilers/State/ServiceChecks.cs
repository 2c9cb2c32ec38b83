namespace Slotwise.Reconcilers.State;

/// <summary>
/// Tries whether the Service of each pod leads to its server. Open connections outlast a Service that breaks, so gossip
/// does not tell that new clients fail. If this memory is lost, the count of failures begins anew.
/// </summary>
public sealed class ServiceChecks
{
    /// <summary>For a Service that works. Each try costs a connection.</summary>
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    /// <summary>A new Service often leads nowhere for a second, and the next pass tries again.</summary>
    static readonly TimeSpan ForNew = TimeSpan.FromMilliseconds(300);

    /// <summary>A busy operator must not take a Service away.</summary>
    static readonly TimeSpan ForUsed = TimeSpan.FromSeconds(1);

    /// <summary>A server keeps its Service through fewer failures in a row, as a new address disturbs links.</summary>
    const int MostFailures = 3;

    readonly Lock _lock = new();

    /// <summary>By cluster and by the run_id of a server.</summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, Try>> _last = [];

    /// <summary>The members that must not announce their Service, each with the reason.</summary>
    internal async Task<IReadOnlyDictionary<NodeId, string>> FindUnreachedAsync(
        ClusterObservation seen, IReadOnlyList<V1Service> services, DetailObserver details)
    {
        var byPod = PodServices.Find(seen.Cluster, seen.Cluster.Spec.AnnouncesServices ? services : []);
        var members = Member.Of(seen.Pods.Where(pod => byPod.ContainsKey(pod.Name)));
        var (before, now) = (Forget(seen.Key), new SortedDictionary<string, Try>(StringComparer.Ordinal));
        var unreached = new SortedDictionary<NodeId, string>();
        foreach (var (member, result) in members.Zip(await Task.WhenAll(members.Select(TryAsync))))
        {
            now[member.Server.Info.RunId] = result;
            if (result is { Why: { } why, Failures: >= MostFailures })
            {
                unreached[member.Id] = why;
            }
        }

        lock (_lock)
        {
            _last[seen.Key] = now;
        }

        return unreached;

        async Task<Try> TryAsync(Member member)
        {
            var address = byPod[member.Pod.Name].Spec!.ClusterIP!;
            var (isSettled, last) = (member.IsSettledAt(address), before?.GetValueOrDefault(member.Server.Info.RunId));
            if (isSettled && last is not null && (seen.At - last.At).Duration() < Interval)
            {
                return last;
            }

            // A server at maxclients refuses new connections at its pod too.
            var why = await details.TryAddressAsync(member, address, isSettled ? ForUsed : ForNew);
            var isFault = why is not null
                && (!isSettled || await details.TryAddressAsync(member, member.Address, ForNew) is null);
            return new Try(seen.At, why, !isFault ? 0 : isSettled ? (last?.Failures ?? 0) + 1 : MostFailures);
        }
    }

    /// <summary>Returns what was known of the cluster.</summary>
    internal SortedDictionary<string, Try>? Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            return _last.Remove(cluster, out var known) ? known : null;
        }
    }

    internal sealed record Try(DateTimeOffset At, string? Why, int Failures);
}
