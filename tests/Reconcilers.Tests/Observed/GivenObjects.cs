using System.Globalization;
using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>The Kubernetes objects of a cluster as the operator made them, and the pods as Kubernetes made them from these.</summary>
sealed class GivenObjects(RedisCluster cluster)
{
    public const string ClusterUid = "cluster-uid";

    public static readonly NamespacedName Key = new("default", Given.Name);

    public RedisCluster Cluster => cluster;

    public static string UidOf(GivenServer server) => $"{server.Pod}-uid";

    public ClusterObjects Build(IReadOnlyList<PodObservation> pods, Func<V1StatefulSet, int, IEnumerable<KeyValuePair<string, string>>> notesOf)
    {
        var shards = Enumerable.Range(0, cluster.Spec.Shards).ToList();
        return new ClusterObjects
        {
            Services = [Live(Services.BuildHeadless(cluster)), Live(Services.BuildClient(cluster))],
            ConfigMaps = [Live(ConfigMaps.Build(cluster))],
            Secrets =
            [
                Live(Credentials.BuildSecret(cluster, "operator", "replication")),
                Live(BindingSecret.Build(cluster, [], roots: null)),
            ],
            NetworkPolicies = [Live(Policies.BuildNetworkPolicy(cluster))],
            DisruptionBudgets = [.. shards.Select(shard => Policies.BuildDisruptionBudget(cluster, shard)).OfType<V1PodDisruptionBudget>().Select(Live)],
            StatefulSets = [.. shards.Select(shard => NewSet(shard, notesOf))],
            Claims = cluster.Spec.Storage is null ? [] : [.. pods.Select(NewClaim)],
        };
    }

    public PodObservation NewPod(GivenServer server, GivenTopology topology, IReadOnlyDictionary<string, string> directives)
    {
        var template = PodTemplates.Build(cluster, server.Shard);
        var created = Given.Now.AddSeconds(-server.CreatedSecondsAgo);
        var set = ClusterNames.Shard(Key.Name, server.Shard);
        var pod = new V1Pod
        {
            Metadata = template.Metadata! with
            {
                Name = server.Pod,
                NamespaceProperty = Key.Namespace,
                Uid = UidOf(server),
                ResourceVersion = "1",
                CreationTimestamp = created,
                DeletionTimestamp = server.IsTerminating ? Given.Now : null,
                OwnerReferences =
                [
                    new()
                    {
                        ApiVersion = "apps/v1", Kind = "StatefulSet", Name = set, Uid = $"{set}-uid", Controller = true,
                    },
                ],
            },
            Spec = new V1PodSpec
            {
                NodeName = server.Host,
                Containers = server.Image is { } image ? [new() { Name = "redis", Image = image }] : [],
            },
            Status = new V1PodStatus
            {
                PodIP = server.Address,
                Conditions =
                [
                    new V1Condition { Type = "Ready", Status = server.IsReady && server.WhyNoAnswer is null ? "True" : "False" },
                    .. server.Unschedulable is { } why ? [new V1Condition { Type = "PodScheduled", Status = "False", Reason = "Unschedulable", Message = why }] : (V1Condition[])[],
                ],
                ContainerStatuses =
                [
                    server.Container ?? new V1ContainerStatus
                    {
                        Name = ClusterNames.RedisContainer,
                        Started = true,
                        State = new V1ContainerState { Running = new V1ContainerStateRunning { StartedAt = created } },
                    },
                ],
            },
        };
        var said = server.WhyNoAnswer is not null ? null : new ServerObservation(new ServerIdentity(ClusterUid, UidOf(server)), topology.InfoOf(server), topology.ClusterInfoOf(server), topology.NodesOf(server))
        {
            Config = new SortedDictionary<string, string>(directives.Where(directive => !server.Config.ContainsKey(directive.Key)).Concat(server.Config).ToDictionary(), StringComparer.Ordinal),
            Jobs = server.Jobs,
            MoveMethod = server.MoveMethod,
            Volume = server.Volume,
        };
        return new PodObservation(pod, server.Shard, server.Ordinal, said, server.WhyNoAnswer);
    }

    V1PersistentVolumeClaim NewClaim(PodObservation pod)
    {
        var template = StatefulSets.Build(cluster, pod.Shard).Spec!.VolumeClaimTemplates![0];
        return Live(template with { Metadata = template.Metadata with { Name = $"{ClusterNames.DataVolume}-{pod.Name}", NamespaceProperty = Key.Namespace } }) with
        {
            Status = new V1PersistentVolumeClaimStatus { Phase = "Bound", Capacity = template.Spec!.Resources!.Requests },
        };
    }

    V1StatefulSet NewSet(int shard, Func<V1StatefulSet, int, IEnumerable<KeyValuePair<string, string>>> notesOf)
    {
        var set = Live(StatefulSets.Build(cluster, shard)) with { Status = new V1StatefulSetStatus { ObservedGeneration = 1 } };
        var annotations = new SortedDictionary<string, string>(set.Metadata.Annotations!.Concat(notesOf(set, shard)).ToDictionary(), StringComparer.Ordinal);
        return set with { Metadata = set.Metadata with { Annotations = annotations } };
    }

    /// <summary>The object as the API server has it after it was applied.</summary>
    public static T Live<T>(T desired)
        where T : class, IKubernetesObject<T>
    {
        var live = JsonSerializer.SerializeToNode(ObjectApplier.Stamp(desired), T.JsonTypeInfo)!;
        var metadata = live["metadata"]!;
        metadata["uid"] = $"{desired.Metadata.Name}-uid";
        metadata["resourceVersion"] = "1";
        metadata["generation"] = 1;
        metadata["creationTimestamp"] = Given.Now.AddHours(-1).ToString("O", CultureInfo.InvariantCulture);
        return live.Deserialize(T.JsonTypeInfo)!;
    }
}
