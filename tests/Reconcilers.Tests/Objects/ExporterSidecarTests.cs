using Slotwise.Entities;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Objects;

public sealed class ExporterSidecarTests
{
    static readonly RedisClusterSpec Plain = new() { Shards = 3, Image = "redis:7.0" };

    static readonly RedisClusterSpec Exporting = Plain with { Metrics = new RedisClusterMetrics { Enabled = true } };

    [Fact]
    public void Metrics_that_are_disabled_replace_no_pod() =>
        Assert.Equal(StampOf(Plain), StampOf(Plain with { Metrics = new RedisClusterMetrics { Image = "other", Port = 9000 } }));

    [Fact]
    public void Passwords_and_optional_TLS_replace_no_pod_with_an_exporter() => Assert.Equal(
        StampOf(Exporting),
        StampOf(Exporting with { Auth = new() { Enabled = true }, Tls = new() { SecretName = "tls", Mode = TlsMode.Optional } }));

    [Theory]
    [InlineData(null, "cpu=10m memory=32Mi", "memory=128Mi")]
    [InlineData("memory", "cpu=10m memory=32Mi", "memory=128Mi")]
    [InlineData("cpu", "cpu=100m memory=128Mi", "cpu=100m memory=128Mi")]
    public void Default_resources_keep_the_class_of_the_pod(string? limited, string requests, string limits)
    {
        var server = new V1ResourceRequirements { Limits = limited is null ? null : new SortedDictionary<string, Quantity> { [limited] = "1" } };

        var resources = ExporterSidecar.Of(TemplateOf(Exporting with { Resources = server }))!.Resources!;

        Assert.Equal((requests, limits), (Text(resources.Requests!), Text(resources.Limits!)));

        static string Text(IReadOnlyDictionary<string, Quantity> amounts) => string.Join(' ', amounts.Select(amount => $"{amount.Key}={amount.Value}"));
    }

    [Fact]
    public void Image_port_and_resources_are_those_of_the_spec()
    {
        var resources = new V1ResourceRequirements { Limits = new SortedDictionary<string, Quantity> { ["memory"] = "50Mi" } };
        var spec = Plain with { Metrics = new RedisClusterMetrics { Enabled = true, Image = "other", Port = 9000, Resources = resources } };

        var exporter = ExporterSidecar.Of(TemplateOf(spec))!;

        Assert.Equal(("other", 9000, resources), (exporter.Image, exporter.Ports![0].ContainerPort, exporter.Resources));
        Assert.Contains(exporter.Env!, variable => variable.Value == ":9000");
        Assert.Contains(Policies.BuildNetworkPolicy(ClusterOf(spec)).Spec!.Ingress![0].Ports!, port => port.Port?.ToString() == "9000");
    }

    [Theory]
    [InlineData("build/cluster/images.sh")]
    [InlineData("Makefile")]
    [InlineData("config/crd/redisclusters.redis.slotwise.dev.yaml")]
    public void The_default_image_is_the_same_everywhere(string file) =>
        Assert.Contains(RedisClusterMetrics.DefaultImage, Repository.Read(file), StringComparison.Ordinal);

    static string? StampOf(RedisClusterSpec spec) => PodTemplates.StampOf(TemplateOf(spec).Metadata);

    static V1PodTemplateSpec TemplateOf(RedisClusterSpec spec) => PodTemplates.Build(ClusterOf(spec), 0);

    static RedisCluster ClusterOf(RedisClusterSpec spec) =>
        new() { Metadata = new V1ObjectMeta { Name = "orders", NamespaceProperty = "shop", Uid = "uid" }, Spec = spec };
}
