using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Failover;

/// <summary>What is noted on the StatefulSet of a cluster of one shard.</summary>
public sealed class RecordStateTests
{
    static readonly RuleTable Table = new(Plan)
    {
        { "everything is noted", Given.Cluster(1) },

        // the cluster
        {
            "the cluster is whole for the first time",
            Given.Cluster(1).NeverFormed(),
            "formed; members orders-0-0 on host-0 master, orders-0-1 on host-1 in-sync; seen-template"
        },
        {
            "the cluster is forming, and only its master has slots",
            Given.Cluster(1).NeverFormed().Server("orders-0-0", master => master.Slots = SlotSet.Of(1)),
            "members orders-0-0 on host-0 master; seen-template"
        },
        {
            "the StatefulSet belongs to an earlier cluster of the same name",
            Given.Cluster(1).NeverFormed().Observed(OfEarlierCluster)
        },
        {
            "the pod template was applied for the first time",
            Given.Cluster(1).Noted(0, ShardAnnotations.SeenTemplate.Name, null),
            "seen-template"
        },

        // where nodes run
        {
            "a master moved to another host",
            Given.Cluster(1).Server("orders-0-0", master => master.Noted = note => note with { NodeName = "host-2" }),
            "members orders-0-0 on host-0 master, orders-0-1 on host-1 in-sync"
        },
        {
            "the container of a replica was started again",
            Given.Cluster(1).Server("orders-0-1", replica => replica.Container = new V1ContainerStatus
            {
                Name = ClusterNames.RedisContainer,
                RestartCount = 1,
            }),
            "members orders-0-0 on host-0 master, orders-0-1 on host-1 in-sync restarts=1"
        },
        {
            "a replica lost its connection to a master that answers",
            Given.Cluster(1).Server("orders-0-1", replica => replica.Info["master_link_status"] = "down"),
            "members orders-0-0 on host-0 master, orders-0-1 on host-1"
        },
        { "a master does not answer, whose replica was in sync until then", Given.Cluster(1).Silent("orders-0-0") },

        // elections
        {
            "a replica is older than its master",
            Given.Cluster(1)
                .Server("orders-0-0", master => master.Info["redis_version"] = "7.2.4")
                .Server("orders-0-1", replica => replica.Info["redis_version"] = "7.0.15"),
            "members orders-0-0 on host-0 master, orders-0-1 on host-1 in-sync older"
        },
        {
            "a master does not answer, whose replica was older",
            Given.Cluster(1)
                .Silent("orders-0-0")
                .Server("orders-0-1", replica => replica.Noted = note => note with { IsOlder = true })
        },
        {
            "a replica asked for votes",
            Given.Cluster(1).Server("orders-0-1", replica => replica.VoteRequests = 1),
            "members orders-0-0 on host-0 master, orders-0-1 on host-1 in-sync stood=1@2026-01-01T12:00:00.000Z"
        },
        {
            "a replica has not asked for votes again",
            Given.Cluster(1).Server("orders-0-1", replica =>
            {
                replica.VoteRequests = 1;
                replica.Noted = note => note with { LastElection = (1, Given.Now.AddHours(-1)) };
            })
        },
        {
            "others elected a new master",
            Elected(),
            "failover orders-0-1 orders-0-0 2026-01-01T12:00:00.000Z; "
                + "members orders-0-0 on host-0, orders-0-1 on host-1 master"
        },
        {
            "a replica became the master as the operator asked",
            Elected().Failover("orders-0-1", "orders-0-0", secondsAgo: 9),
            "members orders-0-0 on host-0, orders-0-1 on host-1 master"
        },
        {
            "a replica became the master long after the operator asked",
            Elected().Failover("orders-0-1", "orders-0-0", secondsAgo: 10),
            "failover orders-0-1 orders-0-0 2026-01-01T11:59:50.000Z, orders-0-1 orders-0-0 2026-01-01T12:00:00.000Z; "
                + "members orders-0-0 on host-0, orders-0-1 on host-1 master"
        },

        // nodes that do not answer
        { "a replica does not answer", Given.Cluster(1).Silent("orders-0-1") },
        {
            "a replica is gone, and its master has forgotten it",
            Given.Cluster(1)
                .Server("orders-0-0", master => master.Believes["orders-0-1"] = _ => null)
                .Server("orders-0-1", replica => replica.Exists = false),
            "members orders-0-0 on host-0 master"
        },
        {
            "a replica is gone and forgotten, and its shard has no master that could have replaced it",
            Given.Cluster(1, replicas: 2)
                .Silent("orders-0-0")
                .Server("orders-0-1", replica => replica.Exists = false)
                .Server("orders-0-2", replica => replica.Believes["orders-0-1"] = _ => null)
        },
        {
            "the process of a replica ended, and its pod is being deleted",
            Ended(),
            "members orders-0-0 on host-0 master, orders-0-1 on host-1 in-sync ended"
        },
        {
            "the process of a replica ended, and its pod starts another one",
            Ended().Server("orders-0-1", replica => replica.IsTerminating = false)
        },
        {
            "the process of a replica ended, as a host reported that is silent by now",
            Ended().Host("host-1", host => host with { ReadySince = null })
        },
        {
            "the process of a replica ended before its pod went between two passes",
            Given.Cluster(1)
                .Server("orders-0-1", replica => replica.Exists = false)
                .Observed(observation => observation with { TerminatedPods = ["orders-0-1-uid"] }),
            "members orders-0-0 on host-0 master, orders-0-1 on host-1 in-sync ended"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>The rule, with steps that tell what they note.</summary>
    static RuleResult Plan(ClusterView view)
    {
        var steps = RecordState.Plan(view).Steps.Cast<ChangeStatefulSet>();
        return RuleResult.Of([.. steps.Select(TellNotes)]);

        static ChangeStatefulSet TellNotes(ChangeStatefulSet step) =>
            step with { Description = string.Join("; ", step.Annotations.OrderBy(note => note.Name).Select(Describe)) };
    }

    static string Describe(AnnotationChange note)
    {
        var name = note.Name[ClusterMetadata.AnnotationPrefix.Length..];
        return (name, note.Text) switch
        {
            (_, null) => $"no {name}",
            ("members", var members) => $"{name} {DescribeMembers(members)}",
            ("failover", var failovers) => $"{name} {NamePods(failovers)}",
            _ => name,
        };
    }

    static string DescribeMembers(string members) => string.Join(", ", members.Split(", ").Select(member =>
        member.Split(' ') is [var pod, _, var host, _, .. var marks]
            ? string.Join(' ', [pod, "on", host, .. marks])
            : member));

    static string NamePods(string text) => ((GivenServer[])[new(0, 0), new(0, 1)]).Aggregate(text, (named, server) =>
        named.Replace(server.Id.ToString(), server.Pod, StringComparison.Ordinal));

    /// <summary>orders-0-1 took over from orders-0-0, and that is not noted yet.</summary>
    static Given Elected() => Given.Cluster(1).Silent("orders-0-0").Server("orders-0-1", replica =>
    {
        (replica.Follows, replica.Slots) = (null, SlotSet.Full);
        replica.Noted = note => note with { IsMaster = false, IsInSync = true };
    });

    static Given Ended() =>
        Given.Cluster(1).Ended("orders-0-1").Server("orders-0-1", replica => replica.IsTerminating = true);

    static ClusterObservation OfEarlierCluster(ClusterObservation observation) => observation with
    {
        Objects = observation.Objects with
        {
            StatefulSets =
            [
                .. observation.Objects.StatefulSets.Select(set => set with
                {
                    Metadata = set.Metadata with { OwnerReferences = [] },
                }),
            ],
        },
    };
}
