using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Bench.Footprint;

/// <summary>
/// CLUSTER NODES of a settled cluster, in which each odd node follows the node before it. As with real servers, every
/// table has its own order and times, and a few unanswered pings.
/// </summary>
sealed class ReplayedTables
{
    /// <summary>Half of cluster-node-timeout.</summary>
    const int PingsEveryMs = 7500;

    readonly Random _random = new(1);
    readonly string[] _ids;
    readonly string[] _slots;
    readonly int _busPort;

    public ReplayedTables(NamespacedName cluster, int shards)
    {
        var mark = new PodResolver(cluster).ClusterTag;
        _ids = [.. Enumerable.Range(0, 2 * shards).Select(IdOf)];
        _slots = [.. SlotPartition.Split(shards).Select(slots => slots.ToString())];
        _busPort = ClusterPorts.Bus(cluster);

        string IdOf(int node) => $"{_random.GetHexString(28, lowercase: true)}{mark}{node / 2:000}{node % 2}";
    }

    public static string AddressOf(int node) => $"127.50.{node / 250}.{(node % 250) + 1}";

    public string Of(int asked)
    {
        var lines = Enumerable.Range(0, _ids.Length).Select(node => LineOf(node, isMyself: node == asked)).ToArray();
        _random.Shuffle(lines);
        return string.Concat(lines);
    }

    string LineOf(int node, bool isMyself)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var ping = !isMyself && _random.Next(100) == 0 ? now - _random.Next(100) : 0;
        var pong = now - _random.Next(PingsEveryMs);
        var role = node % 2 == 0 ? "master -" : $"slave {_ids[node - 1]}";
        var slots = node % 2 == 0 ? $" {_slots[node / 2]}" : "";
        return $"{_ids[node]} {AddressOf(node)}:6379@{_busPort} {(isMyself ? "myself," : "")}{role} "
            + $"{ping} {pong} {(node / 2) + 1} connected{slots}\n";
    }
}
