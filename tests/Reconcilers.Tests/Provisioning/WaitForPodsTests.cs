using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Provisioning;

public sealed class WaitForPodsTests
{
    const string NoVolume = "pod has unbound immediate PersistentVolumeClaims";

    /// <summary>The reason of each wait, when to look again, and whether the rest of the cluster goes on.</summary>
    static readonly RuleTable Table = new(view => WaitForPods.Plan(view).Waits.Select(Describe))
    {
        { "all pods run", Given.Cluster(3) },
        { "a pod does not exist", Given.Cluster(3).Server("orders-1-1", Gone), "WaitingForPods, 5 s" },
        {
            "the pods of a shard wait for its StatefulSet",
            Given.Cluster(3).StatefulSet(1, _ => null).Server("orders-1-0", Gone).Server("orders-1-1", Gone)
        },
        {
            "a pod is being deleted",
            Given.Cluster(3).Server("orders-1-1", server => server.IsTerminating = true),
            "WaitingForPods, 5 s"
        },
        {
            "a server has not answered for an hour",
            Given.Cluster(3).Silent("orders-1-1"),
            "WaitingForPods, 1 s"
        },
        {
            "a server has not answered since it started two seconds ago",
            Given.Cluster(3).Silent("orders-1-1").Server("orders-1-1", server => server.CreatedSecondsAgo = 2),
            "WaitingForPods, 0.1 s"
        },
        { "servers have not joined, so their pods are not ready", Given.NewServers(3).Servers(server => server.IsReady = false) },
        {
            "a server answers, and its pod is not ready: nothing else waits for that",
            Given.Cluster(3).Server("orders-1-1", server => server.IsReady = false),
            "WaitingForPods, 5 s, local"
        },
        {
            "an image cannot be pulled",
            Given.Cluster(3).Server("orders-1-1", Waiting("ErrImagePull")),
            "ErrImagePull, 5 s"
        },
        {
            "a container is being created",
            Given.Cluster(3).Server("orders-1-1", Waiting("ContainerCreating")),
            "WaitingForPods, 5 s"
        },
        {
            "the scheduler finds no host",
            Given.Cluster(3).Server("orders-1-1", Unschedulable("Insufficient memory")),
            "Unschedulable, 5 s"
        },
        {
            "a pod is missing in a shard that is to be removed",
            Given.Cluster(3).Wants(spec => spec with { Shards = 2 }).Server("orders-2-1", Gone)
        },
        {
            "a server does not answer in a shard that is to be removed",
            Given.Cluster(3).Wants(spec => spec with { Shards = 2 }).Silent("orders-2-1")
        },
        {
            "a pod cannot run in a shard that is to be removed: only what needs it waits",
            Given.Cluster(3)
                .Wants(spec => spec with { Shards = 2 })
                .Server("orders-2-1", Unschedulable("Insufficient memory")),
            "Unschedulable, 5 s, local"
        },
    };

    /// <summary>What the user is told to do, by the words that matter.</summary>
    static readonly RuleTable HintTable = new(FindHints)
    {
        {
            "a pod is missing",
            Given.Cluster(3).Server("orders-1-1", Gone),
            "kubectl describe statefulset orders-1 -n default"
        },
        { "a pod is being deleted", Given.Cluster(3).Server("orders-1-1", Terminating) },
        {
            "a pod is being deleted, and its host does not report",
            Given.Cluster(3)
                .Server("orders-1-1", Terminating)
                .Host("host-2", host => host with { ReadySince = null }),
            "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
            "kubectl annotate pod orders-1-1 -n default slotwise.dev/replace=true"
        },
        {
            "a pod is being deleted, and its host was declared off",
            Given.Cluster(3)
                .Server("orders-1-1", Terminating)
                .Host("host-2", host => host with { ReadySince = null, IsOutOfService = true })
        },
        {
            "a claim has no class, and there is no default class",
            Given.Cluster(3, storage: "1Gi")
                .Server("orders-1-1", Unschedulable(NoVolume))
                .Claim("orders-1-1", claim => claim with { Status = Pending }),
            "storageclass.kubernetes.io/is-default-class=true"
        },
        {
            "the class of a claim makes no volume",
            Given.Cluster(3, storage: "1Gi")
                .Server("orders-1-1", Unschedulable(NoVolume))
                .Claim("orders-1-1", claim => claim with
                {
                    Spec = claim.Spec! with { StorageClassName = "slow" },
                    Status = Pending,
                }),
            "kubectl describe pvc data-orders-1-1 -n default"
        },
        {
            "a claim got its volume since the scheduler looked",
            Given.Cluster(3, storage: "1Gi").Server("orders-1-1", Unschedulable(NoVolume))
        },
        {
            "the host of a volume is gone",
            Given.Cluster(3, storage: "1Gi")
                .Server("orders-1-1", Unschedulable("2 node(s) had volume node affinity conflict")),
            "kubectl annotate pod orders-1-1 -n default slotwise.dev/replace=true"
        },
        {
            "the host of a volume is gone, in the words of Kubernetes 1.34",
            Given.Cluster(3, storage: "1Gi")
                .Server("orders-1-1", Unschedulable("2 node(s) didn't match PersistentVolume's node affinity")),
            "kubectl annotate pod orders-1-1 -n default slotwise.dev/replace=true"
        },
        {
            "there are too few hosts for the pods of a shard",
            Given.Cluster(3)
                .MadeFrom(spec => spec with { Scheduling = new RedisClusterScheduling { Hosts = Spread.Required } })
                .Server("orders-1-1", Unschedulable("didn't match pod anti-affinity rules")),
            "spec.scheduling.hosts is Required"
        },
        {
            "there are too few zones for the pods of a shard",
            Given.Cluster(3)
                .MadeFrom(spec => spec with { Scheduling = new RedisClusterScheduling { Zones = Spread.Required } })
                .Server("orders-1-1", Unschedulable("didn't match pod anti-affinity rules")),
            "spec.scheduling.zones is Required"
        },
        {
            "the passwords were changed",
            Given.Cluster(3).Server("orders-1-1", server => server.WhyNoAnswer = "WRONGPASS invalid password"),
            "Secret orders-credentials was changed"
        },
    };

    static V1PersistentVolumeClaimStatus Pending => new() { Phase = "Pending" };

    static readonly string[] Hints =
    [
        "kubectl describe statefulset orders-1 -n default",
        "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
        "storageclass.kubernetes.io/is-default-class=true",
        "kubectl describe pvc data-orders-1-1 -n default",
        "kubectl annotate pod orders-1-1 -n default slotwise.dev/replace=true",
        "spec.scheduling.hosts is Required",
        "spec.scheduling.zones is Required",
        "Secret orders-credentials was changed",
    ];

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    public static IEnumerable<TheoryDataRow<string>> HintRows => HintTable.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Theory]
    [MemberData(nameof(HintRows))]
    public void Says_what_to_do(string situation) => HintTable.Check(situation);

    [Fact]
    public void Nobody_is_told_to_delete_what_may_be_the_last_copy()
    {
        var stuck = Unschedulable("2 node(s) had volume node affinity conflict");
        var view = Given.Cluster(3, storage: "1Gi").Server("orders-1-0", stuck).Server("orders-1-1", stuck).Build();

        var waits = WaitForPods.Plan(view).Waits;

        Assert.Equal(2, waits.Count);
        Assert.All(waits, wait => Assert.Contains("may hold the last copy", wait.Message));
        Assert.All(waits, wait => Assert.DoesNotContain("delete", wait.Message));
    }

    static string Describe(Wait wait) =>
        $"{wait.Reason}, {wait.RequeueAfter.TotalSeconds} s{(wait.IsLocal ? ", local" : "")}";

    static IEnumerable<string> FindHints(ClusterView view)
    {
        var wait = Assert.Single(WaitForPods.Plan(view).Waits);
        Assert.Contains("orders-1-1", wait.Message);
        return Hints.Where(wait.Message.Contains);
    }

    static void Gone(GivenServer server) => server.Exists = false;

    static void Terminating(GivenServer server) => server.IsTerminating = true;

    static Action<GivenServer> Unschedulable(string why) => server =>
    {
        Waiting("ContainerCreating")(server);
        server.Unschedulable = why;
    };

    static Action<GivenServer> Waiting(string reason) => server =>
    {
        server.WhyNoAnswer = reason;
        server.Container = new V1ContainerStatus
        {
            Name = ClusterNames.RedisContainer,
            State = new V1ContainerState { Waiting = new V1ContainerStateWaiting { Reason = reason } },
        };
    };
}
