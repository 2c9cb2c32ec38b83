using System.Globalization;
using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Reconciles;
using Slotwise.Simulation.Redis.Cluster;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Takeover;

/// <summary>
/// A cluster at the moment at which an operator of an earlier release ended: all Kubernetes objects, and what each
/// server had on its volume. That release wrote them in a simulated world of its own.
/// </summary>
/// <remarks>
/// <c>unapplied</c> names the fields of an applied object that came from the API server or from a patch. An apply of
/// today removes any other field that it leaves out, so it matters who wrote which.
/// </remarks>
sealed class RecordedCluster
{
    readonly JsonNode _recording;

    // The gates are for servers that come back. These ones run already, as far as their cluster is concerned.
    readonly ClusterCase _world = new(startsAlways: true);

    RecordedCluster(JsonNode recording) => _recording = recording;

    /// <summary>Puts the cluster into a world of today, in which no operator has run yet.</summary>
    public static ClusterCase Restore(string name)
    {
        var file = Path.Combine(AppContext.BaseDirectory, "Takeover", $"{name}.yaml");
        return new RecordedCluster(KubernetesYaml.Read(File.ReadAllText(file))!).Restore();
    }

    ClusterCase Restore()
    {
        foreach (var entry in _recording["objects"]!.AsArray())
        {
            RestoreObject(entry!);
        }

        var servers = _recording["servers"]!.AsArray();
        foreach (var server in servers)
        {
            RestoreServer(server!);
        }

        _world.Kubernetes.Pace = 0.05;
        _world.WaitUntil(() => _world.Servers.Count == servers.Count);
        _world.Kubernetes.Pace = 1;
        _world.Containers.StartsAlways = false;
        _world.Wait(Until(_recording["at"]!).TotalSeconds);
        _world.WatchedSince = _world.Simulator.Time.GetUtcNow();
        return _world;
    }

    void RestoreObject(JsonNode entry)
    {
        var json = entry["object"]!.AsObject();
        var obj = ObjectKind.Of(json["kind"]!.GetValue<string>()).Read(json);
        var owners = FieldOwners.None;
        if (entry["unapplied"] is JsonArray unapplied)
        {
            var applied = Fields.Of(json).Keys.Except(unapplied.Select(field => field!.GetValue<string>()));
            owners = FieldOwners.Of($"{ObjectApplier.FieldManager} {(obj is RedisCluster ? "status" : "")}", applied);
        }

        if (obj is V1Pod pod)
        {
            // The kubelet starts it at the same address and tells its status anew.
            _world.Kubernetes.Addresses.Want(pod.Metadata.Name!, pod.Status!.PodIP!);
            obj = pod with { Status = null };
        }

        _world.Kubernetes.Store.Restore(obj, owners);
    }

    void RestoreServer(JsonNode server)
    {
        var pod = _world.Pod(server["pod"]!.GetValue<string>());
        var volume = VolumeOf(pod);
        volume.TryWrite(NodesFile.Name, NodesFile.Parse(server["nodes.conf"]!.GetValue<string>()));
        if (server["keys"] is { } written)
        {
            // Replicas copy them from their masters.
            var keys = written.GetValue<string>().Split(' ', StringSplitOptions.RemoveEmptyEntries);
            var file = new AppendOnlyFile();
            file.Rewrite(Write(keys), ServerProfile.Redis70.Format, _world.Simulator.Now);
            volume.TryWrite(AppendOnlyFile.Name, file);
            _world.Expect(keys);
        }

        if (server["ended"] is { } ended)
        {
            _world.Simulator.After(Until(ended), () => _world.Server(pod.Metadata.Name!).Kill());
        }
    }

    static Keyspace Write(IEnumerable<string> keys) =>
        keys.Aggregate(Keyspace.Empty, (all, key) => all.Set(key, new StoredValue(ClusterCase.ValueOf(key))));

    Volume VolumeOf(V1Pod pod)
    {
        var claims = pod.Spec!.Volumes!.Select(volume => volume.PersistentVolumeClaim?.ClaimName);
        var name = claims.OfType<string>().Single();
        var claim = _world.Kubernetes.Store.Get<V1PersistentVolumeClaim>(pod.Metadata.NamespaceProperty, name);
        Assert.True(_world.Kubernetes.Disks.TryAttach(claim, pod.Spec.NodeName!, pod.Metadata.Uid!, out var volume));
        return volume;
    }

    TimeSpan Until(JsonNode time) =>
        DateTimeOffset.Parse(time.GetValue<string>(), CultureInfo.InvariantCulture) - _world.Simulator.Time.GetUtcNow();
}
