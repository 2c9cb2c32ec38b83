using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Tools.NamespaceChecks;

namespace Slotwise.Tools.Tests.NamespaceChecks;

/// <summary>Each trap beside the harmless case that looks like it.</summary>
public sealed class NeighbourCheckTests
{
    static readonly RedisCluster Cluster = Given.Cluster(3).Build().Observation.Cluster;

    [Theory]
    [InlineData("orders", "orders", 1)]
    [InlineData("orders", "old", 0)]
    [InlineData("old", "old", 0)]
    public void A_Service_is_a_trap_if_it_selects_our_pods_and_others(string selected, string ofPod, int warnings)
    {
        var others = new Neighbours
        {
            Services = [new() { Metadata = Named("headless"), Spec = new() { Selector = Release(selected) } }],
            Pods = [new() { Metadata = Named("old-0") with { Labels = Release(ofPod) } }],
        };

        Assert.Equal(warnings, NeighbourCheck.Warn(Cluster, others).Count());
    }

    [Theory]
    [InlineData("redis-cluster-13", "bitnami/redis-cluster", 1)]
    [InlineData("umbrella-1", "bitnami/redis-cluster", 0)]
    [InlineData("redis-cluster-13", "postgres", 0)]
    public void A_Secret_is_a_trap_if_it_goes_with_another_Redis(string chart, string image, int warnings)
    {
        var auth = new RedisClusterAuth { Enabled = true, PasswordSecret = new() { Name = "old" } };
        var pod = new V1PodTemplateSpec { Spec = new() { Containers = [new() { Name = "main", Image = image }] } };
        var set = Given.Cluster(3).Build().Observation.Objects.StatefulSets[0];
        var others = new Neighbours
        {
            Secrets = [new() { Metadata = Of(chart) }],
            Sets = [set with { Metadata = Of("redis-cluster-13"), Spec = set.Spec! with { Template = pod } }],
        };

        var cluster = Cluster with { Spec = Cluster.Spec with { Auth = auth } };
        Assert.Equal(warnings, NeighbourCheck.Warn(cluster, others).Count());

        static V1ObjectMeta Of(string chart) =>
            Named("old") with { Labels = new Dictionary<string, string>(Release("old")) { ["helm.sh/chart"] = chart } };
    }

    [Theory]
    [InlineData("orders-nodes", "redis:7.0", "Refused")]
    [InlineData("orders-headless", "redis:6", "UnsupportedVersion")]
    [InlineData("orders-headless", "redis:8", null)]
    public void A_taken_name_and_an_old_image_are_refused(string service, string image, string? reason)
    {
        var cluster = Cluster with { Spec = Cluster.Spec with { Image = image } };

        var refusals = NeighbourCheck.Refuse(cluster, new() { Services = [new() { Metadata = Named(service) }] });

        Assert.Equal(reason, refusals.SingleOrDefault()?.Reason);
    }

    [Theory]
    [InlineData(false, TlsMode.Optional, 2)]
    [InlineData(true, TlsMode.Optional, 1)]
    [InlineData(true, TlsMode.Required, 0)]
    public void A_copy_of_a_secured_RedisCluster_needs_a_password_and_TLS(bool hasAuth, TlsMode mode, int openings)
    {
        var spec = Cluster.Spec with
        {
            Follow = new() { Cluster = "old" },
            Auth = new() { Enabled = hasAuth },
            Tls = new() { Mode = mode },
        };

        Assert.Equal(openings, Preflight.FindSecurityGaps(new() { HasPassword = true, HasTls = true }, spec).Count());
        Assert.Empty(Preflight.FindSecurityGaps(new(), spec));
    }

    [Fact]
    public void Another_operators_RedisCluster_is_no_earlier_cluster_of_ours()
    {
        var own = ClusterMetadata.Owner(Cluster);

        Assert.True((own with { Uid = "earlier" }).HasSameKindAndName(own));
        Assert.False((own with { ApiVersion = "redis.redis.opstreelabs.in/v1beta2" }).HasSameKindAndName(own));
    }

    static V1ObjectMeta Named(string name) => new() { Name = name };

    static Dictionary<string, string> Release(string name) =>
        new() { ["app.kubernetes.io/name"] = "redis-cluster", ["app.kubernetes.io/instance"] = name };
}
