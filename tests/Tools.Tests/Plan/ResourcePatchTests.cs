using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Tools.CommandLine;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Tests.Plan;

public sealed class ResourcePatchTests
{
    static readonly RedisCluster Live = new()
    {
        Metadata = new V1ObjectMeta { Name = "orders" },
        Spec = new RedisClusterSpec { Shards = 3, ReplicasPerShard = 2, Image = "redis:7.0", Config = new Dictionary<string, IntOrString> { ["hz"] = 20, ["timeout"] = 5 } },
    };

    [Fact]
    public void Options_change_only_what_they_name()
    {
        var spec = ResourcePatch.Apply(Live, ResourcePatch.OfOptions(6, null, null, ["save=", "hz-", "proc=a=b"])).Spec;

        Assert.Equal((6, 2, "redis:7.0"), (spec.Shards, spec.ReplicasPerShard, spec.Image));
        Assert.Equal(["proc a=b", "save ", "timeout 5"], spec.Config.Select(entry => $"{entry.Key} {entry.Value}"));
    }

    [Fact]
    public void After_kubectl_apply_a_file_removes_only_what_the_last_file_had()
    {
        var applied = new Dictionary<string, string> { ["kubectl.kubernetes.io/last-applied-configuration"] = """{"spec":{"shards":3,"config":{"hz":20}}}""" };
        var live = Live with { Metadata = Live.Metadata with { Annotations = applied } };

        var spec = Apply(live, """{"spec":{"shards":4,"image":"redis:7.0","config":{}}}""").Spec;

        Assert.Equal((4, 2, "timeout"), (spec.Shards, spec.ReplicasPerShard, Assert.Single(spec.Config).Key));
    }

    [Fact]
    public void Otherwise_a_file_is_the_whole_spec_and_gets_the_defaults()
    {
        var cluster = Apply(Live, """{"metadata":{"uid":"old","annotations":{"slotwise.dev/restart":"now"}},"spec":{"shards":4,"image":"redis:7.0"}}""");

        Assert.Equal((4, 1, 0), (cluster.Spec.Shards, cluster.Spec.ReplicasPerShard, cluster.Spec.Config.Count));
        Assert.Equal((null, "now"), (cluster.Metadata.Uid, cluster.Metadata.Annotations![RedisClusterAnnotations.Restart.Name]));
    }

    [Fact]
    public void Fields_that_do_not_exist_are_found()
    {
        var patch = JsonNode.Parse("""{"spec":{"replicas":2,"update":{"paused":false,"pause":true},"users":[{"name":"a","rule":"x"}],"podTemplate":{"any":1}}}""")!.AsObject();

        Assert.Equal(["spec.replicas", "spec.update.pause", "spec.users[0].rule"], ResourcePatch.FindUnknownFields(patch, ResourcePatch.Apply(Live, patch)));
    }

    [Fact]
    public void A_value_of_the_wrong_type_is_named()
    {
        var error = Assert.Throws<UserErrorException>(() => Apply(Live, """{"spec":{"shards":"four","image":"redis:7.0"}}"""));

        Assert.StartsWith("spec.shards: ", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_misspelled_quantity_is_named_with_the_right_spelling()
    {
        const string File = """{"spec":{"shards":3,"image":"redis:7.0","resources":{"limits":{"memory":"2GB"}}}}""";

        var error = Assert.Throws<UserErrorException>(() => Apply(Live, File));

        Assert.StartsWith("spec.resources.limits.memory: ", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("write 2Gi, not 2GB", error.Message, StringComparison.Ordinal);
    }

    static RedisCluster Apply(RedisCluster live, string file) => ResourcePatch.Apply(live, ResourcePatch.OfFile(JsonNode.Parse(file)!.AsObject(), live));
}
