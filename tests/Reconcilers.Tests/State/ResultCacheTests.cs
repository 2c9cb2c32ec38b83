using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.State;

public sealed class ResultCacheTests
{
    /// <summary>What a pass decides after one over the same cluster when it wanted nothing.</summary>
    static readonly RuleTable AfterSettledPass = new(DecideAfterSettledPass)
    {
        { "nothing changed", Given.Cluster(1) },
        {
            "the spec has another image, and the same generation",
            Given.Cluster(1).Wants(spec => spec with { Image = "redis:7.2" }),
            "image redis:7.0 -> redis:7.2"
        },
        {
            "the spec became invalid",
            Given.Cluster(1).Wants(spec => spec with
            {
                Config = new Dictionary<string, IntOrString> { ["port"] = 7000 },
            }),
            "refuses: InvalidSpec"
        },
        {
            "a restart is asked for, which changes no spec",
            Given.Cluster(1).Annotated(RedisClusterAnnotations.Restart.Name, "today"),
            "restart as requested"
        },
        {
            "somebody edited a Service",
            Given.Cluster(1).Objects(objects => objects with
            {
                Services = [.. objects.Services.Select(service => service with
                {
                    Metadata = Edited(service.Metadata),
                    Spec = new V1ServiceSpec(),
                })],
            }),
            "apply Service orders-nodes",
            "apply Service orders"
        },
        {
            "somebody edited redis.conf",
            Given.Cluster(1).Objects(objects => objects with
            {
                ConfigMaps = [.. objects.ConfigMaps.Select(map => map with
                {
                    Metadata = Edited(map.Metadata),
                    Data = new Dictionary<string, string> { ["redis.conf"] = "" },
                })],
            }),
            "apply ConfigMap orders-config"
        },
        {
            "somebody edited a pod template",
            Given.Cluster(1).StatefulSet(0, set => set with
            {
                Metadata = Edited(set.Metadata),
                Spec = set.Spec! with
                {
                    Template = set.Spec.Template with
                    {
                        Spec = set.Spec.Template.Spec! with { PriorityClassName = "low" },
                    },
                },
            }),
            "pod template"
        },
        {
            "the cluster was deleted, and another one has its name",
            Given.Cluster(1).Observed(observation => observation with
            {
                Cluster = observation.Cluster with
                {
                    Metadata = observation.Cluster.Metadata with { Uid = "later" },
                },
            }),
            "apply Secret orders-credentials",
            "apply Service orders-nodes",
            "apply Service orders",
            "apply NetworkPolicy orders-bus",
            "apply ConfigMap orders-config",
            "apply PodDisruptionBudget orders-0"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => AfterSettledPass.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void A_pass_notices_what_changed_since_the_last_one(string situation) => AfterSettledPass.Check(situation);

    [Fact]
    public void A_result_holds_while_its_source_has_the_same_value()
    {
        var results = new ResultCache();

        Assert.Equal("first", results.GetOrCompute("a", ("uid", 1), () => "first"));
        Assert.Equal("first", results.GetOrCompute("a", ("uid", 1), () => "second"));
        Assert.Equal("third", results.GetOrCompute("a", ("uid", 2), () => "third"));
        Assert.Equal("fourth", results.GetOrCompute("a", ("uid", 1), () => "fourth"));
    }

    [Fact]
    public void Results_of_a_cluster_outlast_its_status_and_go_with_its_spec_or_itself()
    {
        var byCluster = new ResultCaches();
        var cluster = Given.Cluster(1).Build().Observation.Cluster;
        var results = byCluster.Of(cluster);

        var reported = cluster with { Metadata = Edited(cluster.Metadata), Status = new RedisClusterStatus() };
        Assert.Same(results, byCluster.Of(reported with { Spec = cluster.Spec with { } }));
        Assert.NotSame(results, byCluster.Of(cluster with { Spec = cluster.Spec with { Shards = 2 } }));

        results = byCluster.Of(cluster);
        byCluster.Forget(NamespacedName.Of(cluster));
        Assert.NotSame(results, byCluster.Of(cluster));
    }

    static List<string> DecideAfterSettledPass(ClusterView changed)
    {
        var results = new ResultCaches();
        Assert.Empty(Decide(Given.Cluster(1).Build().Observation, results));
        return Decide(changed.Observation, results);
    }

    /// <summary>The steps on Kubernetes objects, what is refused, and why pods are to be replaced.</summary>
    static List<string> Decide(ClusterObservation observation, ResultCaches results)
    {
        var view = new ClusterView(observation, results.Of(observation.Cluster));
        var objects = EnsureObjects.Plan(view);
        return
        [
            .. objects.Steps.Select(step => step.Description),
            .. objects.Refusals.Select(refusal => $"refuses: {refusal.Reason}"),
            .. RolloutState.Of(view).Reason is { } reason ? (string[])[reason] : [],
        ];
    }

    static V1ObjectMeta Edited(V1ObjectMeta metadata) => metadata with { ResourceVersion = "2" };
}
