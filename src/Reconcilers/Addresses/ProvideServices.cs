using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>
/// Creates and removes the per-pod Services of <c>spec.announce</c>. They are kept after a scale-in, because
/// StackExchange.Redis would connect to a returning pod at its former address.
/// </summary>
public static class ProvideServices
{
    static readonly Wait NoService =
        new("AwaitingService", "no pod has a Service yet", TimeSpan.FromSeconds(10)) { BlocksReady = true };

    public static RuleResult Plan(ClusterView view) => view.Spec.AnnouncesServices
        ? new RuleResult([.. Apply(view)], AddressState.Of(view).Services.Count == 0 ? [NoService] : [], [])
        : RuleResult.Of([.. Remove(view)]);

    static IEnumerable<IStep> Apply(ClusterView view)
    {
        var (cluster, state) = (view.Observation.Cluster, AddressState.Of(view));
        var hasModules = view.HasModules;
        var wanted = from shard in Enumerable.Range(0, view.Spec.Shards)
                     from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
                     select ClusterNames.Pod(view.Observation.Key.Name, shard, ordinal);
        return from pod in wanted.Union(state.Services.Keys)
               let live = state.Services.GetValueOrDefault(pod)
               where live is null || !view.Cache.GetOrCompute(
                   PodServices.NameOf(pod),
                   (live.Metadata.Uid, live.Metadata.ResourceVersion, hasModules),
                   () => ObjectApplier.IsApplied(PodServices.Build(cluster, pod, hasModules), live))
               select new ApplyPodService(PodServices.Build(cluster, pod, hasModules), cluster.Metadata.Uid!)
               {
                   FormerAddress = live is null ? state.File.ByPod.GetValueOrDefault(pod) : null,
               };
    }

    /// <summary>
    /// Deletes the per-pod Services that no server announces any more, but only after a delay: clients must learn the
    /// pod IPs first, and a restarting server may still find its Service's address in a stale mounted file.
    /// </summary>
    static IEnumerable<IStep> Remove(ClusterView view)
    {
        var (seen, state) = (view.Observation, AddressState.Of(view));
        foreach (var (pod, service) in state.Services)
        {
            if (state.File.AreAnnounced || view.Unreachable.Contains(pod) || state.IsUsed(service.Spec!.ClusterIP!))
            {
                continue;
            }

            if (PodServices.UnusedSince.Read(service) is not { } since)
            {
                var unused = PodServices.Build(seen.Cluster, pod, view.HasModules, seen.At);
                yield return new ApplyPodService(unused, seen.Cluster.Metadata.Uid!);
            }
            else if (seen.At - since > ConfigMaps.MaxFileSyncDelay)
            {
                var (name, uid) = (service.Metadata.Name!, service.Metadata.Uid!);
                yield return new DeleteObject<V1Service>(seen.Key.Namespace, name, uid);
            }
        }
    }
}
