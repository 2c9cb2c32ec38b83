using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Reports the cluster bus links that servers have closed for <see cref="BusBuffers.Directive"/> (law 23). Servers
/// count them since their start, so a new operator process also reports those that were closed in its absence.
/// </summary>
public sealed class ClosedBusLinks : IClusterWatcher
{
    /// <summary>The counts that have been reported, by pod. Servers that have closed no link have no entry.</summary>
    readonly WatchRegistry<SortedDictionary<string, (string Process, long Links)>> _reported = new();

    public ClusterObservation AddFindings(ClusterObservation observation)
    {
        var before = _reported.Use(observation.Key, known => known);
        var after = new SortedDictionary<string, (string Process, long Links)>(StringComparer.Ordinal);
        List<InterventionCount> counts = [.. observation.Memory.Interventions];
        foreach (var pod in observation.Pods)
        {
            var known = before?.GetValueOrDefault(pod.Name) ?? default;
            var (process, links) = pod.Server is { } server ? (server.Info.RunId, server.Cluster.ClosedLinks) : known;
            var reported = process == known.Process ? known.Links : 0;
            if (links > reported)
            {
                counts.Add(new(Intervention.BusBuffer, pod.Name, links - reported));
            }

            if (links > 0)
            {
                after[pod.Name] = (process, links);
            }
        }

        _reported.Update(observation.Key, _ => after.Count > 0 ? after : null);
        return observation with { Memory = observation.Memory with { Interventions = counts } };
    }

    public void Forget(NamespacedName key) => _reported.Remove(key);
}
