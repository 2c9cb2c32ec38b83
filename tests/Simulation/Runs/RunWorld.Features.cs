using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Simulation.Features;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Runs;

/// <summary>What a world with <see cref="Shape.Features"/> adds, and which features have acted in any world.</summary>
public sealed partial class RunWorld
{
    /// <summary>The names of the <see cref="Feature"/>s that have taken effect.</summary>
    public SortedSet<string> Effects { get; } = new(StringComparer.Ordinal);

    public bool HasFeatures => Scenario.Shape.Features is not null;

    void StartFeatures()
    {
        if (!HasFeatures)
        {
            return;
        }

        Containers.StartWorker = start => Worker.Start(this, start);
        Redis.FindArchiver = FindArchiver;
        Kubernetes.RefreshesAnnotatedPods = true;
        Kubernetes.Store.CanResize = Scenario.Seed % 3 == 0 ? _ => true : null;
        Kubernetes.Caches.ConfigMaps.AddHandler((_, _) => NoteWish());
        JobController.Start(Kubernetes);
        CertManager.Start(Kubernetes);
        PrepareStore();
    }

    RedisCluster FirstCluster()
    {
        var plain = NewCluster(Key, Scenario.Shape.Shards, Scenario.Shape.Replicas);
        var json = JsonSerializer.SerializeToNode(plain, RedisCluster.JsonTypeInfo)!.AsObject();
        var more = new JsonObject { ["spec"] = JsonNode.Parse(Scenario.Shape.Features ?? "{}") };
        return Fields.Merge(json, more).Deserialize(RedisCluster.JsonTypeInfo)!;
    }

    void TickFeatures()
    {
        if (HasFeatures && !_isSilenceDue)
        {
            _answers.RemoveAll(TryAnswer);
            AttendRestore();
            KeepLargeKeys();
            KeepModuleKeys();
        }

        // Once a second is enough.
        if (Simulator.Now.Milliseconds < LookInterval.Milliseconds)
        {
            _awaited.FindAll(feature => !Effects.Contains(feature.Name) && feature.HasActed(this))
                .ForEach(feature => Effects.Add(feature.Name));
        }
    }

    string? FindUnfinishedFeature() => !HasFeatures ? null
        : FindUnfinishedJob() ?? FindUnfinishedFollowing() ?? FindWrongModule() ?? FindWrongShards()
            ?? FindUntoldSkew() ?? FindWrongArchiver();
}
