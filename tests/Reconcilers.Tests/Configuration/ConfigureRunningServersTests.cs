using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Configuration.GivenConfig;

namespace Slotwise.Reconcilers.Tests.Configuration;

public sealed class ConfigureRunningServersTests
{
    static readonly RuleTable Table = new(view => RuleResult.Join(
    [
        ConfigureRunningServers.Plan(view),
        RunCanaries.Plan(view, view => NewDirectives.Of(view).Values) with { Waits = [] },
    ]))
    {
        { "every server has what the spec says", Given.Cluster(3) },
        { "a directive is added", Given.Cluster(3).Wants(Config("hz", 20)), "try spec.config.hz on orders-0-1" },
        {
            "the cluster is not formed yet, and the directive may be what it lacks",
            Given.Cluster(3).NeverFormed().Wants(Config("hz", 20)),
            "try spec.config.hz on orders-0-1"
        },
        { "the links take all connections", Given.Cluster(3).Wants(Config("maxclients", 12)), "refuses: BadConfig" },
        {
            "connections are left for clients",
            Given.Cluster(3).Wants(Config("maxclients", 100)),
            "try spec.config.maxclients on orders-0-1"
        },
        {
            "the links between servers have no room for a message",
            Given.Cluster(3).Wants(Config(("cluster-link-sendbuf-limit", "1kb"), ("hz", 20))),
            "refuses: BadConfig"
        },
        {
            "all servers would call from one address",
            Given.Cluster(3).Wants(Config("bind-source-addr", "10.0.0.1")),
            "refuses: BadConfig"
        },
        { "servers have had such a value all the time", Given.Cluster(3).MadeFrom(Config("maxclients", 12)) },
        { "the guard has changed the limit for clients", Limited(server => server.Config["maxmemory-clients"] = "7") },
        { "the guard has lowered maxmemory of a fragmented server", Limited(server => Lower(server, overhead: 200)) },
        {
            "that server is compact again",
            Limited(server => Lower(server, overhead: 20)),
            "set maxmemory on running servers"
        },
        { "the spec is invalid", Given.Cluster(3).Wants(Config("port", 7000)) },
        {
            "the ConfigMap is missing, so nothing that is learnt can be noted",
            Given.Cluster(3).Wants(Config("hz", 20)).Objects(objects => objects with { ConfigMaps = [] })
        },
        {
            "somebody changed a directive on one server",
            Given.Cluster(3).Server("orders-1-1", server => server.Config["cluster-node-timeout"] = "777"),
            "set cluster-node-timeout on running servers"
        },
        {
            "the only server that lacks it does not answer",
            Given.Cluster(3).Silent("orders-1-1").Server("orders-1-1", server => server.Config["save"] = "1 1")
        },
        {
            "servers started with a directive that they do not report",
            Given.Cluster(3).Wants(Config("hz", 20)).WrittenByOtherRelease("hz 20")
        },
        {
            "servers take it only when they start",
            Given.Cluster(3).Wants(Config("databases", 32)).Learnt(notes => notes.WithStartupOnly("databases"))
        },
        {
            "a directive is removed, and its default is unknown",
            Given.Cluster(3).MadeFrom(Config("hz", 20)).Wants(NoConfig),
            "hz goes back to its default, which servers know only when they start"
        },
        {
            "a directive is removed, and its default is known",
            Given.Cluster(3).MadeFrom(Config("hz", 20)).Wants(NoConfig).Learnt(notes => notes.WithDefault("hz", "10")),
            "try spec.config.hz on orders-0-1"
        },
        {
            "a large key was moving when the operator died",
            Given.Cluster(3)
                .Noted(1, RaisedTimeout.Annotation.Name, "15000 since 2026-01-01T11:00:00Z")
                .Servers(server => server.Config["cluster-node-timeout"] = "60000"),
            "restore cluster-node-timeout, which was raised for the move of a large key"
        },
        {
            "no server answers that could restore the time-out",
            Given.Cluster(3)
                .Noted(1, RaisedTimeout.Annotation.Name, "15000 since 2026-01-01T11:00:00Z")
                .Servers(server => server.WhyNoAnswer = "no answer")
        },
        {
            "a smaller maxmemory would evict keys, and other directives do not wait for that",
            Given.Cluster(3).Wants(Config(("maxmemory", 500_000), ("hz", 20))),
            "try spec.config.hz on orders-0-1"
        },
        {
            "one pod has a smaller memory limit than the others",
            Given.Cluster(3).MadeFrom(Memory("8Mi")).Observed(observation => observation with
            {
                Pods = [WithMemory(observation.Pods[0], "4Mi"), .. observation.Pods.Skip(1)],
            }),
            "try spec.config.maxmemory on orders-0-1"
        },
    };

    /// <summary>Why running servers do not get the maxmemory that is wanted.</summary>
    static readonly RuleTable MaxMemoryTable = new(DescribeRefusal)
    {
        { "there is no limit", Given.Cluster(3) },
        {
            "a master uses more than it would get",
            Given.Cluster(3).Wants(Config("maxmemory", 500_000)),
            "InsufficientMemory"
        },
        { "masters use less than they would get", Given.Cluster(3).Wants(Config("maxmemory", 2_000_000)) },
        {
            "a master uses more than the new memory limit allows",
            Given.Cluster(3).Wants(Memory("1Mi")),
            "InsufficientMemory"
        },
        {
            "the user accepts that keys are evicted",
            Given.Cluster(3)
                .Wants(Config("maxmemory", 500_000))
                .Annotated(RedisClusterAnnotations.AllowEviction.Name, "true")
        },
        {
            "masters have no keys to lose",
            Given.Cluster(3).Wants(Config("maxmemory", 500_000)).Servers(server => server.Keys = 0)
        },
        {
            "masters have had so little all the time",
            Given.Cluster(3)
                .MadeFrom(Config("maxmemory", 500_000))
                .Servers(server => server.Info["maxmemory"] = "500000")
        },
        {
            "only a replica uses more",
            Given.Cluster(3).Wants(Config("maxmemory", 2_000_000))
                .Server("orders-0-1", replica => replica.Info["used_memory"] = "3000000")
        },
        { "the cluster is not formed yet", Given.Cluster(3).NeverFormed().Wants(Config("maxmemory", 500_000)) },
        {
            "maxmemory is above the memory limit of the pods",
            Given.Cluster(3).MadeFrom(Memory("1Gi")).Wants(Config("maxmemory", "2gb")),
            "MaxMemoryAboveLimit"
        },
        {
            "maxmemory has been above the memory limit all the time",
            Given.Cluster(3).MadeFrom(Memory("1Gi")).MadeFrom(Config("maxmemory", "2gb")).Observed(observation =>
                observation with { Pods = [.. observation.Pods.Select(pod => WithMemory(pod, "1Gi"))] })
        },
        {
            "maxmemory 0 is no limit, and the pods have one",
            Given.Cluster(3).MadeFrom(Memory("1Gi")).Wants(Config("maxmemory", 0)),
            "MaxMemoryAboveLimit"
        },
        {
            "maxmemory is above the memory limit, and the spec is invalid",
            Given.Cluster(3).MadeFrom(Memory("1Gi")).Wants(Config(("maxmemory", "2gb"), ("port", 7000)))
        },
        { "maxmemory is the memory limit", Given.Cluster(3).MadeFrom(Memory("1Gi")).Wants(Config("maxmemory", "1gb")) },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    public static IEnumerable<TheoryDataRow<string>> MaxMemoryRows => MaxMemoryTable.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Theory]
    [MemberData(nameof(MaxMemoryRows))]
    public void Refuses_a_maxmemory(string situation) => MaxMemoryTable.Check(situation);

    static IEnumerable<string> DescribeRefusal(ClusterView view) =>
        MemoryLimit.RefuseMaxMemory(view) is { } refusal ? [refusal.Reason] : [];

    static Func<RedisClusterSpec, RedisClusterSpec> Memory(string limit) =>
        spec => spec with { Resources = Limit(limit) };

    static V1ResourceRequirements Limit(string memory) =>
        new() { Limits = new Dictionary<string, Quantity> { ["memory"] = memory } };

    static PodObservation WithMemory(PodObservation pod, string limit)
    {
        var container = new V1Container { Name = ClusterNames.RedisContainer, Resources = Limit(limit) };
        return pod with { Pod = pod.Pod with { Spec = pod.Pod.Spec! with { Containers = [container] } } };
    }

    static Given Limited(Action<GivenServer> change) => Given.Cluster(3)
        .MadeFrom(spec => spec with { Resources = HalfGibibyte })
        .Server("orders-0-0", change)
        .Pod("orders-0-0", pod => pod with
        {
            Pod = pod.Pod with
            {
                Spec = pod.Pod.Spec! with { Containers = [new() { Name = "redis", Resources = HalfGibibyte }] },
            },
        });

    static V1ResourceRequirements HalfGibibyte =>
        new() { Limits = new SortedDictionary<string, Quantity> { ["memory"] = new("512Mi") } };

    static void Lower(GivenServer server, long overhead)
    {
        server.Config["maxmemory"] = server.Info["maxmemory"] = server.Info["used_memory"] = $"{270 << 20}";
        server.Info["mem_fragmentation_bytes"] = $"{overhead << 20}";
    }
}
