using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Runs;

/// <summary>The archiver: it runs and is reported as the spec asks, or leaves nothing behind.</summary>
public sealed partial class RunWorld
{
    /// <summary>The seconds in the store.</summary>
    internal List<HistoryRange> History { get; } = [];

    Func<RedisCredentials?, RedisCommand, RespValue>? FindArchiver(string address) =>
        AllPods.FirstOrDefault(pod => pod.Address == address)?.Containers
            is [{ Running: PlayedArchiver { End: null } archiver }]
            ? (_, question) => archiver.Answer(question)
            : null;

    string? FindWrongArchiver()
    {
        if (Cluster is null || Outcome.IsRefused)
        {
            return null;
        }

        if (Cluster.Spec.IsArchived)
        {
            var isReported = Cluster.Status?.History?.Ranges is [.., { To: null } last] && last.From == History[^1].From
                && Simulator.Time.GetUtcNow() - History[^1].To < TimeSpan.FromSeconds(3);
            return isReported ? null : $"writes are not archived: {ConditionOf("Archiving")?.Message}";
        }

        IEnumerable<IKubernetesObject> objects =
        [
            .. Kubernetes.Store.List<V1Deployment>(),
            .. Kubernetes.Store.List<V1NetworkPolicy>(),
            .. Kubernetes.Store.List<V1Secret>(),
        ];
        return objects.Where(one => one.Metadata.Name == ArchiverObjects.NameOf(Key.Name))
            .Select(one => $"the archiver's {one.Kind} is still there")
            .FirstOrDefault();
    }
}
