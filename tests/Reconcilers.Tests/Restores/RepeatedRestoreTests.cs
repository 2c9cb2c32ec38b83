using Slotwise.Entities;
using Slotwise.Reconcilers.Restores.Stages;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Restores;

/// <summary>A RedisRestore of 09:41:07 in a cluster that has made the source, and remembers no restore.</summary>
public sealed class RepeatedRestoreTests
{
    const string Older = "orders-20270112-094107.900-OWNER";
    const string Newer = "orders-20270112-094108.000-OWNER";
    const string Second = "orders-OWNER-20270112-094110-12345678";

    readonly RedisCluster _cluster = new()
    {
        Metadata = new() { NamespaceProperty = "shop", Uid = "new", CreationTimestamp = DateTimeOffset.UnixEpoch },
        Spec = new() { Image = "redis:8.8", Shards = 3 },
    };

    string _identity = "shop/new";
    bool _hasPredecessor;

    [Theory]
    [InlineData("backup before-sale", Older, "team", "^$")]
    [InlineData("id latest", Older, "team", "^$")]
    [InlineData("backup before-sale", Newer, "team", "is newer")]
    [InlineData("time latest", Second, "team", "is newer")]
    [InlineData("backup before-sale", Older, "argocd.argoproj.io/tracking-id", "deployment tool")]
    [InlineData("id latest", Older, "kustomize.toolkit.fluxcd.io/name", "deployment tool")]
    [InlineData("id before-loss", Older, "meta.helm.sh/release-name", "deployment tool")]
    [InlineData($"id {Older}", Older, "meta.helm.sh/release-name", "^$")]
    [InlineData("time 2027-01-12T09:41:10Z", Second, "argocd.argoproj.io/tracking-id", "^$")]
    public void It_asks_if_the_same_manifest_may_have_led_an_earlier_cluster_to_another_source(
        string from, string source, string annotation, string doubt) =>
        Assert.Matches(doubt, FindDoubt(_cluster, from, source, annotation));

    [Theory]
    [InlineData("store")]
    [InlineData("restoreFrom")]
    [InlineData("follow")]
    [InlineData("restored namespace")]
    public void After_an_earlier_cluster_only_a_fixed_source_runs_unasked_whoever_applies_it(string sign)
    {
        _hasPredecessor = sign == "store";
        _identity = sign == "restored namespace" ? "shop/old" : _identity;
        var spec = _cluster.Spec with
        {
            RestoreFrom = sign == "restoreFrom" ? new() : null,
            Follow = sign == "follow" ? new() : null,
        };
        var cluster = _cluster with { Spec = spec };

        Assert.Contains("an earlier", FindDoubt(cluster, "backup before-sale", Older, "team"));
        Assert.Empty(FindDoubt(cluster, $"id {Older}", Older, "team"));
    }

    string FindDoubt(RedisCluster cluster, string from, string source, string annotation)
    {
        var restore = new RedisRestore
        {
            Metadata = new()
            {
                CreationTimestamp = new DateTimeOffset(2027, 1, 12, 9, 41, 7, TimeSpan.Zero),
                Annotations = new Dictionary<string, string> { [annotation] = "shop" },
            },
            Spec = new()
            {
                Cluster = "orders",
                From = new() { Backup = Field("backup"), Id = Field("id"), Time = Field("time") },
            },
        };

        var id = source.Replace("OWNER", $"{RestoreSourceId.LineageOf(_identity)}00000000");
        var preview = new RestorePreview(id, 1, 0, 0, 0) { HasPredecessor = _hasPredecessor };
        return RepeatedRestore.FindApprovalReason(restore, preview, cluster, _identity, done: null) ?? "";

        string? Field(string name) => from.Split(' ') is [var field, var value] && field == name ? value : null;
    }
}
