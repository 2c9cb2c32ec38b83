using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Cluster;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Runs;

/// <summary>The annotations by which a user decides about one situation.</summary>
public sealed partial class RunWorld
{
    readonly List<string> _answers = [];

    /// <summary>Replicas that were already promoted when the user abandoned their keys, with their epochs.</summary>
    readonly HashSet<(ServerProcess Server, long Epoch)> _abandonedMasters = [];

    public void Answer(string annotation) => _answers.Add(annotation);

    bool TryAnswer(string annotation) => annotation switch
    {
        "take-over" => Servers.FirstOrDefault(server => server.View.IsInSync) is { } replica
            && TryAnnotate<V1Pod>(replica.Name, annotation, $"{Simulator.Time.GetUtcNow():O}"),
        "replace" => Kubernetes.Caches.Pods.OwnedBy(Key).MinBy(IsReady) is { } pod
            && TryAnnotate<V1Pod>(pod.Metadata.Name!, annotation, "true"),
        "start-empty" => TryGiveKeysUp(),
        "release-backups" => TryAnnotate<RedisCluster>(Key.Name, annotation, Backups.Held),
        "accept-findings" => TryAnnotate<RedisCluster>(Key.Name, annotation, FindWordAfter("--accept ")),
        _ => TryAnnotate<RedisCluster>(Key.Name, annotation, FindWordAfter($"{annotation}=")),
    };

    /// <summary>The user copies the word from a condition.</summary>
    string? FindWordAfter(string text) => Cluster?.Status?.Conditions
        .Select(condition => condition.Message?.Split(text).ElementAtOrDefault(1)?.Split(' ', ';', ',')[0])
        .FirstOrDefault(word => word is not null);

    bool TryGiveKeysUp()
    {
        var pod = AllPods.FirstOrDefault(one => Containers.Find(one.Name)?.Gate is { IsWaiting: true } gate
            && gate.WaitsFor.EndsWith("may have them", StringComparison.Ordinal));
        if (pod is null || NodesFile.Read(pod.Files.Volumes[ClusterNames.DataVolume]) is not { } table)
        {
            return false;
        }

        foreach (var entry in Ledger.Entries.Where(entry => table.Slots.Contains(entry.Slot)))
        {
            Ledger.Excuse(entry, 0);
        }

        _abandonedMasters.UnionWith(AllServers
            .Where(server => SameShard(server.Name, pod.Name) && server.View.IsMaster)
            .Select(server => (server, server.View.ConfigEpoch)));
        return TryAnnotate<V1Pod>(pod.Name, "start-empty", $"{table.MyId}");
    }

    /// <summary>
    /// A replica that was promoted before the user abandoned its keys has the higher epoch. When it is reachable again,
    /// its keys replace those that were written since. docs/operations.md states this cost of the annotation.
    /// </summary>
    void ExcuseBesideAbandonedMaster(LedgerEntry entry, ServerProcess master)
    {
        foreach (var (server, epoch) in _abandonedMasters)
        {
            var stillClaimsSlot = AllServers.Contains(server) && server.View.Slots.Contains(entry.Slot);
            if (stillClaimsSlot && epoch > master.View.ConfigEpoch)
            {
                Ledger.Excuse(entry, VersionedValue.Read(server.Data.Keys, entry) ?? 0);
            }
        }
    }

    bool TryAnnotate<T>(string name, string annotation, string? value)
        where T : class, IKubernetesObject<T>
    {
        if (value is null)
        {
            return false;
        }

        var notes = new JsonObject { [$"slotwise.dev/{annotation}"] = value };
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = notes } };
        AsUser($"annotates {name} with {annotation}={value}", () =>
            Kubernetes.User.MergePatchAsync<T>(Key.Namespace, name, patch, null, CancellationToken.None));
        return true;
    }
}
