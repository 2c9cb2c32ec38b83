using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Objects;

/// <summary>
/// Pins the desired objects letter by letter (law 11): a changed pod template could restart every server of every user.
/// Run with <c>UPDATE_GOLDEN=1</c> to rewrite the files, then read the difference.
/// </summary>
public sealed class GoldenTests
{
    [Theory]
    [InlineData("plain")]
    [InlineData("full")]
    [InlineData("metrics")]
    public void Objects_are_as_they_were(string name)
    {
        var cluster = Cluster(name);
        IKubernetesObject[] objects =
        [
            Credentials.BuildSecret(cluster, "operator-password", "replication-password", optional: name == "metrics" ? [(Credentials.ExporterUser, "exporter-password")] : []),
            .. name == "metrics" ? [] : (IKubernetesObject[])[ConfigMaps.Build(cluster)],
            Services.BuildHeadless(cluster),
            Services.BuildClient(cluster),
            Policies.BuildNetworkPolicy(cluster),
            StatefulSets.Build(cluster, 1),
            .. Policies.BuildDisruptionBudget(cluster, 1) is { } budget ? (IKubernetesObject[])[budget] : [],
        ];
        var text = string.Join("---\n", objects.Select(obj => KubernetesYaml.Write(Readable(ToJson(obj)))));

        // The scripts have tests of their own.
        text = text.Replace(ConfigMaps.Scripts.Hash, "HASH", StringComparison.Ordinal);

        var path = GoldenPath($"{name}.yaml");
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(path, text);
        }

        Assert.Equal(File.ReadAllText(path), text);
    }

    [Fact]
    public void Bus_ports_differ_between_clusters_and_stay_in_their_range()
    {
        var clusters = Enumerable.Range(0, 1000).Select(index => new NamespacedName("shop", $"cluster-{index}"));
        var ports = clusters.Select(ClusterPorts.Bus).ToList();

        Assert.All(ports, port => Assert.InRange(port, 20000, 29999));
        Assert.InRange(ports.Distinct().Count(), 930, 1000);
        Assert.NotEqual(
            ClusterPorts.Bus(new NamespacedName("a", "b")), ClusterPorts.Bus(new NamespacedName("b", "b")));
    }

    static RedisCluster Cluster(string name)
    {
        var cluster = new RedisCluster
        {
            Metadata = new V1ObjectMeta
            {
                Name = "orders",
                NamespaceProperty = "shop",
                Uid = "3b241101-e2bb-4255-8caf-4136c566a962",
            },
            Spec = new RedisClusterSpec { Shards = 3, Image = "docker.io/library/redis:7.2" },
        };
        return name == "plain" ? cluster
            : name == "metrics" ? cluster with { Spec = cluster.Spec with { Metrics = new RedisClusterMetrics { Enabled = true } } }
            : cluster with
            {
                Spec = cluster.Spec with
                {
                    ReplicasPerShard = 2,
                    ImagePullPolicy = ImagePullPolicy.IfNotPresent,
                    ImagePullSecrets = [new SecretReference { Name = "registry" }],
                    Resources = new V1ResourceRequirements
                    {
                        Limits = new SortedDictionary<string, Quantity> { ["memory"] = "2Gi" },
                        Requests = new SortedDictionary<string, Quantity> { ["cpu"] = "500m", ["memory"] = "2Gi" },
                    },
                    Storage = new RedisClusterStorage { Size = "10Gi", StorageClassName = "fast" },
                    Config = new SortedDictionary<string, IntOrString>
                    {
                        ["maxmemory-policy"] = "allkeys-lru",
                        ["appendfsync"] = "always",
                        ["maxmemory-samples"] = 5,
                    },
                    Scheduling = new RedisClusterScheduling { Zones = Spread.Required, PriorityClassName = "high" },
                },
            };
    }

    static JsonNode ToJson(IKubernetesObject obj) => obj switch
    {
        V1Secret secret => JsonSerializer.SerializeToNode(secret, V1Secret.JsonTypeInfo)!,
        V1ConfigMap map => JsonSerializer.SerializeToNode(map, V1ConfigMap.JsonTypeInfo)!,
        V1Service service => JsonSerializer.SerializeToNode(service, V1Service.JsonTypeInfo)!,
        V1NetworkPolicy policy => JsonSerializer.SerializeToNode(policy, V1NetworkPolicy.JsonTypeInfo)!,
        V1StatefulSet set => JsonSerializer.SerializeToNode(set, V1StatefulSet.JsonTypeInfo)!,
        V1PodDisruptionBudget budget => JsonSerializer.SerializeToNode(budget, V1PodDisruptionBudget.JsonTypeInfo)!,
        _ => throw new ArgumentOutOfRangeException(nameof(obj), obj.Kind, "the operator builds no such kind"),
    };

    /// <summary>The ACL file is worth reading. Base64 and a second copy of the scripts are not.</summary>
    static JsonNode Readable(JsonNode json)
    {
        if (json["data"]?[CredentialKeys.AclFile.Name] is { } acl)
        {
            var text = Encoding.UTF8.GetString(Convert.FromBase64String(acl.GetValue<string>()));
            json["data"]![CredentialKeys.AclFile.Name] = text;
        }

        foreach (var (name, script) in ConfigMaps.Scripts.Files)
        {
            if ((string?)json["data"]?[name] == script)
            {
                json["data"]![name] = $"as in Scripts/{name}";
            }
        }

        return json;
    }

    static string GoldenPath(string file, [CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, "..", "Golden", file);
}
