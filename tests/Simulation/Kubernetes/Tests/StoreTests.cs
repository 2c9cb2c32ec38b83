using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes.Tests;

public sealed class StoreTests
{
    readonly Store _store = new(new Simulator(seed: 1).Time, new Random(1));

    [Fact]
    public void Who_writes_from_an_old_version_or_means_another_object_is_refused()
    {
        var first = _store.Create(Map("one"), "user");
        var second = Patch("""{"data":{"key":"two"}}""");
        Assert.NotEqual(first.Metadata.ResourceVersion, second.Metadata.ResourceVersion);
        Assert.True(Refusal(() => Patch($$$"""{"metadata":{"resourceVersion":"{{{first.Metadata.ResourceVersion}}}"},"data":{"key":"three"}}""")).IsConflict);
        Assert.True(Refusal(() => Patch("""{"metadata":{"uid":"other"},"data":{"key":"three"}}""")).IsConflict);
        Assert.True(Refusal(() => _store.Delete<V1ConfigMap>("default", "map", new DeleteOptions { PreconditionUid = "other" })).IsConflict);
        Assert.True(Refusal(() => _store.Delete<V1ConfigMap>("default", "map", new DeleteOptions { PreconditionResourceVersion = first.Metadata.ResourceVersion })).IsConflict);
        Assert.True(Refusal(() => _store.Create(Map("four"), "user")).IsAlreadyExists);
        Assert.Equal("two", _store.Get<V1ConfigMap>("default", "map").Data!["key"]);
        Assert.Same(_store.Get<V1ConfigMap>("default", "map"), Patch("""{"data":{"key":"two"}}"""));
    }

    [Fact]
    public void What_an_applier_no_longer_names_goes_unless_somebody_else_wrote_it()
    {
        Apply(new SortedDictionary<string, string> { ["mine"] = "1", ["taken"] = "1" });
        Patch("""{"data":{"taken":"2","theirs":"2"}}""");
        Apply(new SortedDictionary<string, string> { ["new"] = "3" });
        Assert.Equal(["new=3", "taken=2", "theirs=2"], _store.Get<V1ConfigMap>("default", "map").Data!.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));
        Assert.True(Refusal(() => Apply(new SortedDictionary<string, string> { ["theirs"] = "4" }, isForced: false)).IsConflict);
    }

    [Fact]
    public void A_dry_run_is_refused_as_the_write_would_be_and_writes_nothing()
    {
        var version = _store.Version;
        _store.Apply(Cluster(shards: 3), new ApplyOptions { FieldManager = "user", DryRun = true });
        Assert.True(Refusal(() => _store.Apply(Cluster(shards: 0), new ApplyOptions { FieldManager = "user", DryRun = true })).IsInvalid);
        Assert.Equal(version, _store.Version);
        Assert.Empty(_store.List<RedisCluster>());
    }

    [Fact]
    public void Only_another_spec_is_another_generation_and_status_is_written_by_itself()
    {
        _store.Create(Cluster(shards: 3), "user");
        var status = new RedisCluster { Metadata = Cluster(3).Metadata, Spec = Cluster(5).Spec, Status = new RedisClusterStatus { ObservedGeneration = 1 } };
        var reported = _store.Apply(status, new ApplyOptions { FieldManager = "slotwise", Subresource = "status" });
        Assert.Equal((1, 3, 1), (reported.Metadata.Generation, reported.Spec.Shards, reported.Status!.ObservedGeneration));
        var changed = _store.Patch<RedisCluster>("default", "orders", JsonNode.Parse("""{"spec":{"shards":4},"status":{"observedGeneration":7}}""")!.AsObject(), null, "user");
        Assert.Equal((2, 4, 1), (changed.Metadata.Generation, changed.Spec.Shards, changed.Status!.ObservedGeneration));
        Assert.True(Refusal(() => _store.Patch<RedisCluster>("default", "orders", JsonNode.Parse("""{"spec":{"shards":"three"}}""")!.AsObject(), null, "user")).IsInvalid);
    }

    static KubernetesApiException Refusal(Action act) => Assert.Throws<KubernetesApiException>(act);

    static V1ConfigMap Map(string value) => new() { Metadata = new V1ObjectMeta { Name = "map", NamespaceProperty = "default" }, Data = new SortedDictionary<string, string> { ["key"] = value } };

    static RedisCluster Cluster(int shards) => new()
    {
        Metadata = new V1ObjectMeta { Name = "orders", NamespaceProperty = "default" },
        Spec = new RedisClusterSpec { Shards = shards, ReplicasPerShard = 1, Image = "redis:7.0" },
    };

    V1ConfigMap Patch(string patch) => _store.Patch<V1ConfigMap>("default", "map", JsonNode.Parse(patch)!.AsObject(), null, "user");

    V1ConfigMap Apply(SortedDictionary<string, string> data, bool isForced = true) =>
        _store.Apply(new V1ConfigMap { Metadata = Map("").Metadata, Data = data }, new ApplyOptions { FieldManager = "slotwise", Force = isForced });
}
