using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Provisioning;

public sealed class EnsureObjectsTests
{
    static readonly RuleTable Table = new(EnsureObjects.Plan)
    {
        { "everything is there", Given.Cluster(3, storage: "1Gi") },
        {
            "the cluster is new",
            Given.Cluster(2).NeverFormed()
                .Servers(server => server.Exists = false)
                .Objects(_ => new ClusterObjects()),
            "apply Secret orders-credentials",
            "apply Service orders-nodes",
            "apply Service orders",
            "apply NetworkPolicy orders-bus",
            "apply ConfigMap orders-config",
            "apply PodDisruptionBudget orders-0",
            "apply StatefulSet orders-0",
            "apply PodDisruptionBudget orders-1",
            "apply StatefulSet orders-1"
        },
        {
            "the spec is invalid, so nothing is created",
            Given.Cluster(3)
                .Wants(spec => spec with { Config = new Dictionary<string, IntOrString> { ["port"] = 7000 } })
                .Objects(objects => objects with { Services = [] }),
            "refuses: InvalidSpec"
        },
        {
            "somebody edited a Service",
            Given.Cluster(3).Objects(objects => objects with
            {
                Services = [.. objects.Services.Select(service => service with { Spec = new V1ServiceSpec() })],
            }),
            "apply Service orders-nodes",
            "apply Service orders"
        },
        {
            "a password is missing",
            Given.Cluster(3).Objects(objects => objects with
            {
                Secrets = [objects.Secrets[0] with { Data = new Dictionary<string, byte[]>() }],
            }),
            "apply Secret orders-credentials"
        },
        {
            "replicas are no longer wanted: a budget would only block drains",
            Given.Cluster(2).Wants(spec => spec with { ReplicasPerShard = 0 }),
            "apply ConfigMap orders-config",
            "delete PodDisruptionBudget orders-0",
            "delete PodDisruptionBudget orders-1"
        },
        {
            "a budget of that name belongs to somebody else",
            Given.Cluster(1, replicas: 0).Objects(objects => objects with
            {
                DisruptionBudgets = [new V1PodDisruptionBudget { Metadata = Foreign("orders-0") }],
            })
        },

        // ---- pods
        {
            "more replicas are wanted",
            Given.Cluster(2).Wants(spec => spec with { ReplicasPerShard = 2 }),
            "apply ConfigMap orders-config",
            "StatefulSet orders-0 runs 3 pods instead of 2",
            "StatefulSet orders-1 runs 3 pods instead of 2"
        },
        {
            "fewer replicas are wanted: another rule removes them, and never a master",
            Given.Cluster(2, replicas: 2).Wants(spec => spec with { ReplicasPerShard = 1 }),
            "apply ConfigMap orders-config"
        },
        {
            "another image is wanted: no pod template is changed here",
            Given.Cluster(2).Wants(spec => spec with { Image = "redis:7.2" })
        },
        {
            "a shard was to be removed and stays after all",
            Given.Cluster(2).Noted(1, ShardAnnotations.Draining.Name, "true"),
            "the shard of StatefulSet orders-1 stays"
        },
        {
            "a shard that is to be removed was stopped while it owns slots",
            Given.Cluster(3).Wants(spec => spec with { Shards = 2 }).StatefulSet(2, Stop),
            "StatefulSet orders-2 runs 2 pods instead of 0"
        },
        {
            "a shard that is to be removed was stopped when it was empty",
            Given.Cluster(3)
                .Wants(spec => spec with { Shards = 2 })
                .Noted(2, ShardAnnotations.RetiredNodeIds.Name, "")
                .StatefulSet(2, Stop)
        },

        // ---- missing StatefulSets
        {
            "a StatefulSet and its pods are gone",
            Given.Cluster(2).StatefulSet(1, _ => null).Server("orders-1-0", Gone).Server("orders-1-1", Gone),
            "apply StatefulSet orders-1"
        },
        {
            "a StatefulSet was deleted without its pods",
            Given.Cluster(2).StatefulSet(1, _ => null),
            "apply StatefulSet orders-1",
            "waits: Adopting"
        },
        {
            "a StatefulSet is being deleted",
            Given.Cluster(2).StatefulSet(1, Delete),
            "waits: StatefulSetDeleted"
        },
        {
            "the operator itself is replacing a StatefulSet, which is being deleted",
            Given.Cluster(2, storage: "1Gi").Objects(SaveStatefulSets).StatefulSet(1, Delete)
        },
        {
            "the operator itself is replacing a StatefulSet, which is gone",
            Given.Cluster(2, storage: "1Gi").Objects(SaveStatefulSets).StatefulSet(1, _ => null)
        },
        {
            "a volume of an earlier cluster is about to be deleted",
            Given.Cluster(2, storage: "1Gi")
                .StatefulSet(1, _ => null)
                .Claim("orders-1-1", claim => claim with
                {
                    Metadata = claim.Metadata with { DeletionTimestamp = Given.Now },
                }),
            "waits: EarlierVolumes"
        },
        {
            "a pod of an earlier cluster is still ending",
            Given.Cluster(2)
                .StatefulSet(1, _ => null)
                .Observed(observation => observation with { EarlierPods = ["orders-1-1"] }),
            "waits: EarlierPods"
        },
        {
            "the Secret of an earlier cluster is still there",
            Given.Cluster(2).StatefulSet(1, _ => null).Objects(objects => objects with
            {
                Secrets = [objects.Secrets[0] with { Metadata = Foreign("orders-credentials") }],
            }),
            "apply Secret orders-credentials",
            "waits: EarlierCluster"
        },

        // ---- volumes
        {
            "larger volumes are wanted",
            Given.Cluster(1, storage: "1Gi")
                .Wants(spec => spec with { Storage = new RedisClusterStorage { Size = "2Gi" } }),
            "grow 2 PVCs to 2Gi"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static void Gone(GivenServer server) => server.Exists = false;

    static V1StatefulSet Stop(V1StatefulSet set) => set with { Spec = set.Spec! with { Replicas = 0 } };

    static V1StatefulSet Delete(V1StatefulSet set) =>
        set with { Metadata = set.Metadata with { DeletionTimestamp = Given.Now } };

    /// <summary>As the operator does before it deletes a StatefulSet to replace it.</summary>
    static ClusterObjects SaveStatefulSets(ClusterObjects objects) => objects with
    {
        Claims = [.. objects.Claims.Select(claim =>
        {
            var set = objects.StatefulSets.Single(set => claim.Metadata.Name!.Contains($"{set.Metadata.Name}-"));
            var saved = SavedStatefulSet.AnnotationFor(set, set).Text!;
            var annotations = new Dictionary<string, string> { [SavedStatefulSet.Annotation.Name] = saved };
            return claim with { Metadata = claim.Metadata with { Annotations = annotations } };
        })],
    };

    static V1ObjectMeta Foreign(string name) => new() { Name = name, NamespaceProperty = "default", Uid = "foreign" };
}
