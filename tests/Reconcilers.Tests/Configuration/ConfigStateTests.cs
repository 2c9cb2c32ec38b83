using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Configuration.GivenConfig;

namespace Slotwise.Reconcilers.Tests.Configuration;

/// <summary>Which directives stand in redis.conf, and which in the pod templates.</summary>
public sealed class ConfigStateTests
{
    /// <summary>How redis.conf differs from that of a cluster without spec.config.</summary>
    static readonly RuleTable FileTable = new(DescribeFile)
    {
        { "nothing is configured", Given.Cluster(1) },
        { "no server has a new directive yet", Given.Cluster(1).Wants(Config("hz", 20)) },
        { "every server took it", Given.Cluster(1).Wants(Config("hz", 20)).Servers(Has("hz", "20")), "hz 20" },
        {
            "one server has not taken it yet",
            Given.Cluster(1).Wants(Config("hz", 20)).Server("orders-0-0", Has("hz", "20"))
        },
        {
            "a server that does not answer is not waited for",
            Given.Cluster(2).Wants(Config("hz", 20)).Servers(Has("hz", "20")).Silent("orders-0-1"),
            "hz 20"
        },
        {
            "the only server that answers may be trying the value",
            Given.Cluster(1).Wants(Config("hz", 20)).Server("orders-0-0", Has("hz", "20")).Silent("orders-0-1")
        },
        {
            "servers report the value in bytes",
            Given.Cluster(1).Wants(Config("repl-backlog-size", "100mb")).Servers(Has("repl-backlog-size", "104857600")),
            "repl-backlog-size 100mb"
        },
        {
            "servers report the value in words that only they know",
            Given.Cluster(1).Wants(Config("oom-score-adj", "yes")).Servers(Has("oom-score-adj", "relative"))
        },
        {
            "it was noted in which words servers report the value",
            Given.Cluster(1).Wants(Config("oom-score-adj", "yes")).Servers(Has("oom-score-adj", "relative"))
                .Learnt(notes => notes.WithReported("oom-score-adj", "yes", "relative")),
            "oom-score-adj yes"
        },
        {
            "servers take it only when they start",
            Given.Cluster(1).Wants(Config("databases", 32)).Servers(Has("databases", "32"))
                .Learnt(notes => notes.WithStartupOnly("databases"))
        },
        {
            "a directive is removed, and servers still have its value",
            Given.Cluster(1).MadeFrom(Config("hz", 20)).Wants(NoConfig).Servers(Has("hz", "20"))
                .Learnt(notes => notes.WithDefault("hz", "10")),
            "hz 20"
        },
        {
            "a directive is removed, and every server has its default again",
            Given.Cluster(1).MadeFrom(Config("hz", 20)).Wants(NoConfig).Servers(Has("hz", "10"))
                .Learnt(notes => notes.WithDefault("hz", "10"))
        },
        {
            "a directive is removed, and its default is unknown",
            Given.Cluster(1).MadeFrom(Config("hz", 20)).Wants(NoConfig),
            "hz 20"
        },
        {
            "a directive is removed, and pods will be replaced to learn its default",
            Given.Cluster(1).MadeFrom(Config("hz", 20)).Wants(NoConfig).Learnt(notes => notes.WithRemoved(["hz"]))
        },
        {
            "no server answers that could try a new value",
            Given.Cluster(1).MadeFrom(Config("hz", 20)).Wants(Config("hz", 30)).Servers(Ended("no memory")),
            "hz 20"
        },
        {
            "no server starts because of a value that is corrected",
            Given.Cluster(1)
                .MadeFrom(Config(("hz", "often"), ("maxmemory-samples", 9)))
                .Wants(Config(("hz", 20), ("maxmemory-samples", "many")))
                .Servers(Ended(">>> 'hz often'")),
            "hz 20",
            "maxmemory-samples 9"
        },
        {
            "no server starts because of a directive that is removed",
            Given.Cluster(1).MadeFrom(Config("hz", "often")).Wants(NoConfig).Servers(Ended(">>> 'hz often'"))
        },
        {
            "no server starts because of a directive that stands in the pod template",
            Given.Cluster(1).MadeFrom(Config("databases", 0)).Servers(Ended(">>> 'databases 0'"))
                .Learnt(notes => notes.WithStartupOnly("databases"))
        },
        {
            "no server answers, and somebody deleted the ConfigMap",
            Given.Cluster(1).Wants(Config("hz", 20)).Servers(Ended("no memory"))
                .Objects(objects => objects with { ConfigMaps = [] }),
            "hz 20"
        },
        {
            "a new cluster has no server that a bad value could stop",
            Given.Cluster(1).NeverFormed().Wants(Config("hz", "often")),
            "hz often"
        },
        {
            "somebody edited the file",
            Given.Cluster(1).Edited("hz 99")
        },
        {
            "another release wrote the file",
            Given.Cluster(1).WrittenByOtherRelease("hz 99"),
            "hz 99"
        },
    };

    /// <summary>The lines of configuration in the pod templates.</summary>
    static readonly RuleTable TemplateTable = new(view => ConfigState.Of(view).StartupOnlyLines.Split('\n'))
    {
        { "servers take every directive while they run", Given.Cluster(1).Wants(Config("hz", 20)), "" },
        {
            "servers take one only when they start",
            Given.Cluster(1).Wants(Config("databases", 32)).Learnt(notes => notes.WithStartupOnly("databases")),
            "databases 32"
        },
        {
            "pods started with it, as the file has it",
            Given.Cluster(1).MadeFrom(Config("databases", 32)).Learnt(notes => notes.WithStartupOnly("databases")),
            ""
        },
        {
            "the default of a removed directive has to be learnt",
            Given.Cluster(1).Learnt(notes => notes.WithRemoved(["databases"])),
            "# by default: databases"
        },
        {
            "somebody deleted the ConfigMap with all that was learnt",
            Given.Cluster(1).Wants(Config("databases", 32))
                .Objects(objects => objects with { ConfigMaps = [] })
                .StatefulSet(0, set => set with { Spec = set.Spec! with { Template = TemplateWith("databases 32") } }),
            "databases 32"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> FileRows => FileTable.Rows;

    public static IEnumerable<TheoryDataRow<string>> TemplateRows => TemplateTable.Rows;

    [Theory]
    [MemberData(nameof(FileRows))]
    public void Writes_the_file(string situation) => FileTable.Check(situation);

    [Theory]
    [MemberData(nameof(TemplateRows))]
    public void Writes_the_template(string situation) => TemplateTable.Check(situation);

    static IEnumerable<string> DescribeFile(ClusterView view)
    {
        var defaults = RedisConfig.Directives(Given.Cluster(1).Build().Observation.Cluster, memory: null);
        var file = ConfigFile.Next(view);
        Assert.Empty(defaults.Keys.Except(file.Keys));
        return file.Except(defaults).Select(directive => $"{directive.Key} {directive.Value}");
    }

    static Action<GivenServer> Has(string directive, string reading) => server => server.Config[directive] = reading;

    /// <summary>The server ended with these words, and does not answer.</summary>
    static Action<GivenServer> Ended(string words) => server =>
    {
        server.WhyNoAnswer = "it ended";
        server.Container = new V1ContainerStatus
        {
            Name = ClusterNames.RedisContainer,
            State = new V1ContainerState { Terminated = new V1ContainerStateTerminated { Message = words } },
        };
    };

    static V1PodTemplateSpec TemplateWith(string lines) =>
        PodTemplates.Build(Given.Cluster(1).Build().Observation.Cluster, shard: 0, new TemplateExtras(null, lines));
}
