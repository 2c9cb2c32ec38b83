using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Laws;
using Slotwise.Simulation.Redis.Commands;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Runs;

/// <summary>What applications demand of processors, memory and volumes, and the shards that follow from it.</summary>
public sealed partial class RunWorld
{
    /// <summary>Most are in the lower slots, so that equal numbers of slots are no balance.</summary>
    static readonly string[] LargeKeys = [.. Enumerable.Range(0, 32).Select(one => $"{SlotTags.Of(one * 420)}large")];

    (string[] Names, long Bytes, TimeSpan Until) _largeKeys = (LargeKeys, 0, default);

    /// <summary>Those of the spec, or those that autoscaling has chosen.</summary>
    public int WantedShards => (Cluster?.Spec, Autoscaled) switch
    {
        (null, _) => 0,
        ({ Autoscaling: { } range } spec, var note) =>
            Math.Clamp(note?.Shards ?? spec.Shards, range.MinShards, range.MaxShards),
        (var spec, { } note) when note.Asked == spec.Shards => Math.Max(note.Shards, spec.Shards),
        (var spec, _) => spec.Shards,
    };

    (int Shards, int Asked)? Autoscaled =>
        HasFeatures
        && Kubernetes.Caches.ConfigMaps.Get(Key with { Name = ClusterNames.ConfigMap(Key.Name) })?.Metadata is { } map
        && map.Annotations?.GetValueOrDefault("slotwise.dev/autoscaled")?.Split(' ') is [var shards, var asked, ..]
            ? (int.Parse(shards, CultureInfo.InvariantCulture), int.Parse(asked, CultureInfo.InvariantCulture))
            : null;

    bool HasLargeKeys => Servers.Any(server => _largeKeys.Names.Any(key => server.View.Keys.TryGet(key, out _)));

    public void UseCpu(int percent)
    {
        foreach (var key in LargeKeys)
        {
            Redis.Traffic[SlotHash.Of(key)] = percent / 100.0 / LargeKeys.Length;
        }
    }

    public void UseMemory(int megabytes, TimeSpan lasts) =>
        _largeKeys = (LargeKeys, ((long)megabytes << 20) / LargeKeys.Length, Simulator.Now + lasts);

    public void KeepLargeKey(string type, int megabytes, TimeSpan lasts) =>
        _largeKeys = ([$"{SlotTags.Of(16000)}:{type}"], (long)megabytes << 20, Simulator.Now + lasts);

    public void LagReplicas(TimeSpan lasts) => Redis.LagAtNextMove = lasts;

    public void FloodWrites(int rate, TimeSpan lasts)
    {
        SetFlood(rate);
        Simulator.After(lasts, () => SetFlood(0));

        void SetFlood(int writes)
        {
            Servers.ToList().ForEach(server => server.Fork.CountWrites());
            Redis.Flood = writes;
        }
    }

    public void UseVolumes(TimeSpan lasts)
    {
        Tell(" volume 80% full");
        Simulator.After(lasts, () => Tell(""));

        void Tell(string level)
        {
            foreach (var config in Servers.Select(server => server.Config))
            {
                config.Set([(VolumeReport.Directive, config.Find(VolumeReport.Directive).Split(" volume")[0] + level)]);
            }
        }
    }

    /// <summary>Sets those of the keys that the server takes and lacks. Without a value, it deletes them.</summary>
    static void Keep(ServerProcess server, IEnumerable<string> keys, StoredValue? value)
    {
        var slots = server.Data.IsAppendBroken ? SlotSet.Empty : OneWriter.Writable(server);
        foreach (var key in keys.Where(key => slots.Contains(SlotHash.Of(key))))
        {
            var exists = server.Data.Keys.TryGet(key, out _);
            if (value is null && exists)
            {
                server.Data.Write(new WriteOperation(WriteKind.Delete, key));
            }
            else if (value is { } wanted && !exists && !ServerMemory.IsFull(server))
            {
                server.Data.Write(new WriteOperation(WriteKind.Set, key, wanted));
            }
        }
    }

    void KeepLargeKeys()
    {
        StoredValue? value = Simulator.Now < _largeKeys.Until ? new StoredValue("1", _largeKeys.Bytes) : null;
        foreach (var server in Servers.Where(server => _largeKeys.Bytes > 0 && server.Users!.LetClientsWrite))
        {
            Keep(server, _largeKeys.Names, value);
        }
    }

    /// <summary>Traffic is drawn to need all shards, or none. Large keys stay in a cluster that was closed.</summary>
    string? FindWrongShards()
    {
        if (Outcome.IsRefused || Cluster?.Spec.Autoscaling is not { } range)
        {
            return null;
        }

        var needed = Redis.Traffic.Values.Sum() > 0 ? range.MaxShards : range.MinShards;
        var shards = Servers.Count(server => server.View is { IsMaster: true, Slots.IsEmpty: false });
        return shards < needed || (shards > needed && !HasLargeKeys) ? $"has {shards} shards and needs {needed}" : null;
    }

    /// <summary>The status tells of unequal shards only once that has lasted.</summary>
    string? FindUntoldSkew() =>
        HasLargeKeys && Simulator.Now - (CalmAt > _workedAt ? CalmAt : _workedAt) < 2 * Silence
            ? "large keys are still being weighed"
            : null;
}
