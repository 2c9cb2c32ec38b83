using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Rollout.GivenUpdate;

namespace Slotwise.Reconcilers.Tests.Rollout;

public sealed class ReplaceStuckPodsTests
{
    static readonly RuleTable Table = new(ReplaceStuckPods.Plan)
    {
        { "all pods run", Given.Cluster(3) },
        { "outdated pods run", NewImage(3) },
        { "a pod lost its image, and nothing is outdated", Given.Cluster(3).Server("orders-0-1", HasNoImage) },

        // A service mesh
        { "a mesh hides a replica, and nothing is outdated", Hidden(Given.Cluster(3), "orders-0-1") },
        { "a mesh hides a replica, and the new template stays in it", Hidden(NewImage(3), "orders-0-1") },
        {
            "a mesh hides a replica, and the new template leaves it",
            Hidden(Given.Cluster(3).WantsOutOfIstio().Rolled(0), "orders-0-1"),
            Replaces("orders-0-1")
        },
        {
            "a mesh hides a master, and the new template leaves it",
            Hidden(Given.Cluster(3).WantsOutOfIstio().Rolled(0), "orders-0-0")
        },
        {
            "a replica in a mesh loads, and the new template leaves it",
            Hidden(Given.Cluster(3).WantsOutOfIstio().Rolled(0), "orders-0-1").Pod("orders-0-1", pod => pod with { IsLoading = true })
        },
        {
            "a replica in a mesh answers, and the new template leaves it",
            Given.Cluster(3).WantsOutOfIstio().Rolled(0).Marked("orders-0-1", GivenMesh.Istio)
        },
        {
            "a replica in no mesh is silent, and the new template opts out",
            Given.Cluster(3).WantsOutOfIstio().Rolled(0).Silent("orders-0-1")
        },
        {
            "a mesh hides a new cluster, and the new template leaves it",
            Hidden(Hidden(Given.NewServers(1).WantsOutOfIstio().Rolled(0), "orders-0-0"), "orders-0-1"),
            Replaces("orders-0-0"), Replaces("orders-0-1")
        },

        // A new template
        {
            "the first pod of a new template does not start",
            NewImage(3).Rolled(0, 1).Server("orders-0-1", HasNoImage),
            "refuses: ImagePullBackOff"
        },
        {
            "the first pod of a new template has found no host for as long as autoscalers take",
            NewImage(3).Rolled(0, 1).Server("orders-0-1", HasNoHost(seconds: 590))
        },
        {
            "the first pod of a new template has found no host for longer",
            NewImage(3).Rolled(0, 1).Server("orders-0-1", HasNoHost(seconds: 610)),
            "refuses: Unschedulable"
        },
        {
            "a pod of the new template lost its image, and another one runs",
            NewImage(3).Rolled(0, 0, 1).Server("orders-0-1", HasNoImage),
            "refuses: ImagePullBackOff"
        },
        {
            "a pod of the new template is ready, and still lists an earlier trouble",
            NewImage(3).Rolled(0, 1).Server("orders-0-1", pod => pod.Unschedulable = "0/3 nodes are available")
        },
        {
            "a pod of the old template lost its image while the first of the new one starts",
            NewImage(3).Rolled(0, 1).Server("orders-0-1", IsBeingCreated(seconds: 5)).Server("orders-1-1", HasNoImage)
        },
        {
            "a pod of the old template lost its image while the first of the new one is awaited",
            NewImage(3).Rolled(0).Server("orders-0-1", IsMissing).Server("orders-1-1", HasNoImage)
        },
        {
            "a pod of the old template lost its image while the first of the new one waits for another to end",
            NewImage(3).Rolled(0).Server("orders-0-1", IsEnding).Server("orders-1-1", HasNoImage)
        },
        {
            "a pod of the old template lost its image, and another one never ends, as its host is gone",
            NewImage(3).Rolled(0).Server("orders-0-1", IsEnding).Host("host-1", _ => null)
                .Server("orders-1-1", HasNoImage),
            Changes(1)
        },
        {
            "pods of the old template lost their image, and the new template has started nowhere",
            NewImage(3).Server("orders-0-1", HasNoImage).Server("orders-1-1", HasNoImage),
            Changes(0)
        },
        {
            "pods of the old template lost their image, and the new template has started",
            NewImage(3).Rolled(2, 1).Server("orders-0-1", HasNoImage).Server("orders-1-1", HasNoImage),
            Changes(0), Changes(1)
        },

        // A template that was tried in shard 1 and never worked
        { "the failed template is still that of the StatefulSet", Tried(Given.Cluster(3)), Restores(1) },
        {
            "a shard with a template that never worked comes before one whose template did",
            Tried(NewImage(3)).Server("orders-0-1", HasNoImage),
            Changes(1)
        },
        { "the StatefulSet has the old template again", Tried(Given.Cluster(3)).Rolled(1), Replaces("orders-1-1") },
        {
            "the StatefulSet controller has not seen the old template yet",
            Tried(Given.Cluster(3)).Rolled(1).StatefulSet(1, IsUnseen)
        },
        {
            "the server of the failed template runs and does not answer",
            Tried(Given.Cluster(3)).Rolled(1).Server("orders-1-1", pod => pod.Container = null),
            Replaces("orders-1-1")
        },

        // One pod tries a template
        {
            "two pods of a shard can try a template",
            NewImage(3, replicas: 2).Rolled(0).Server("orders-0-1", HasNoImage).Server("orders-0-2", HasNoImage),
            Replaces("orders-0-1")
        },
        {
            "one of two pods may only be waiting for its restart",
            NewImage(3, replicas: 2).Rolled(0).Server("orders-0-1", Crashes).Server("orders-0-2", HasNoImage),
            Replaces("orders-0-2")
        },
        {
            "two pods of a shard can get a template whose first pod runs and does not answer yet",
            NewImage(3, replicas: 3).Rolled(0, 1).Silent("orders-0-1")
                .Server("orders-0-2", HasNoImage).Server("orders-0-3", HasNoImage),
            Replaces("orders-0-2"), Replaces("orders-0-3")
        },
        {
            "two pods of a shard can get a template that has started",
            NewImage(3, replicas: 2).Rolled(0).Rolled(1, 1)
                .Server("orders-0-1", HasNoImage).Server("orders-0-2", HasNoImage),
            Replaces("orders-0-1"), Replaces("orders-0-2")
        },

        { "a pod without image is ending already", NewImage(3).Rolled(2, 1).Server("orders-0-1", IsEnding) },

        // What could be lost
        { "a replica crashes", NewImage(3).Rolled(2, 1).Server("orders-0-1", Crashes), Changes(0) },
        { "an old replica runs and does not answer", NewImage(3).Rolled(0, 0).Silent("orders-0-1") },
        {
            "a master never started",
            NewImage(3).Rolled(2, 1).Server("orders-0-0", HasNoImage)
                .Server("orders-0-0", master => master.CreatedSecondsAgo = 5),
            Changes(0)
        },
        { "a master crashes that may have keys in memory", NewImage(3).Rolled(2, 1).Server("orders-0-0", Crashes) },
        {
            "a master crashes that has its keys on a volume",
            NewImage(3, storage: "1Gi").Rolled(2, 1).Server("orders-0-0", Crashes),
            Changes(0)
        },
        {
            "another container crashes, and the server may run unreachable",
            NewImage(3).Rolled(2, 1).Observed(SidecarCrashes)
        },
        {
            "another container crashes in a shard that never had slots",
            NewImage(3).Rolled(2, 1).Noted(0, MemberAnnotation.Annotation.Name, null).Observed(SidecarCrashes),
            Changes(0)
        },
        {
            "a pod is being created",
            NewImage(3).Rolled(2, 1).Server("orders-0-1", IsBeingCreated(seconds: 25))
        },
        {
            "the creation of a pod hangs",
            NewImage(3).Rolled(2, 1).Server("orders-0-1", IsBeingCreated(seconds: 35)),
            Changes(0)
        },

        // Pods that the StatefulSet cannot make
        { "a pod is missing, and only the old template has started", NewImage(3).Server("orders-0-1", IsMissing) },
        {
            "a pod is missing, and the new template has started",
            NewImage(3).Rolled(2, 1).Server("orders-0-1", IsMissing),
            Changes(0)
        },
        {
            "a pod is missing, and neither template has started",
            Tried(NewImage(3)).Server("orders-1-1", IsMissing),
            Changes(1)
        },
        {
            "a pod is missing, and the StatefulSet controller has not seen its template yet",
            NewImage(3).Rolled(2, 1).StatefulSet(0, IsUnseen).Server("orders-0-1", IsMissing)
        },

        // A cluster that was never whole
        {
            "the image of a new cluster is corrected",
            NewImage(3).NeverFormed().Servers(HasNoImage),
            Changes(0), Changes(1), Changes(2)
        },
        {
            "the image of a new cluster is corrected in a StatefulSet",
            NewImage(2).NeverFormed().Servers(HasNoImage).Rolled(0),
            Replaces("orders-0-0"), Replaces("orders-0-1"), Changes(1)
        },
        {
            "updates of a new cluster are paused",
            NewImage(1, Pause).NeverFormed().Servers(HasNoImage),
            Changes(0)
        },

        // What the user has to decide
        { "updates are paused", NewImage(3, Pause).Server("orders-0-1", HasNoImage), "refuses: UpdatePaused" },
        {
            "updates are paused, and a pod of the current template is missing",
            Given.Cluster(3).Wants(Pause).Server("orders-0-1", IsMissing)
        },
        {
            "the wanted server could not read the masters' data",
            NewImage(3, spec => spec with { Image = "redis:6.2" }).Server("orders-0-1", HasNoImage)
        },
        {
            "masters use more memory than new pods would have",
            NewImage(3, LessMemory).Servers(UsesMuchMemory).Server("orders-0-1", HasNoImage)
        },
        {
            "a shard that had slots is to have less memory than masters use",
            NewImage(3, LessMemory).Servers(UsesMuchMemory)
                .Server("orders-2-0", HasNoImage).Server("orders-2-1", HasNoImage)
        },
        {
            "a new shard with a server that ran is to have less memory than masters use",
            NewImage(3, LessMemory).Servers(UsesMuchMemory).Noted(2, MemberAnnotation.Annotation.Name, null)
                .Server("orders-2-0", Crashes).Server("orders-2-1", HasNoImage)
        },
        {
            "a new shard is to have less memory than masters use",
            NewImage(3, LessMemory).Servers(UsesMuchMemory).Noted(2, MemberAnnotation.Annotation.Name, null)
                .Server("orders-2-0", HasNoImage).Server("orders-2-1", HasNoImage),
            Changes(2) + ", resources"
        },

        // Old replicas of a new master
        {
            "a replica cannot read what its master writes",
            Stranded(NewImage(3)),
            Replaces("orders-0-1")
        },
        {
            "a replica cannot read what its master writes, and the StatefulSet has another template",
            Stranded(NewImage(3)).StatefulSet(0, HasFailedTemplate),
            Restores(0)
        },
        {
            "a replica cannot read what its master writes, and the controller has not seen the template yet",
            Stranded(NewImage(3)).StatefulSet(0, IsUnseen)
        },
        {
            "a replica cannot read what its master writes, and the masters do not agree on the slots",
            Stranded(NewImage(3)).Server("orders-1-0", master => master.Slots = SlotSet.Empty)
        },
        {
            "a replica cannot read what its master writes, and masters use more memory than new pods would have",
            Stranded(NewImage(3, LessMemory)).Servers(UsesMuchMemory)
        },
        {
            "a replica cannot read what its master writes, and is ending",
            Stranded(NewImage(3)).Server("orders-0-1", replica => replica.IsTerminating = true)
        },
        {
            "a replica of another shard's master cannot read what its own writes",
            Stranded(NewImage(3)).Server("orders-0-1", replica => replica.Follows = "orders-1-0")
        },
        {
            "a replica cannot read what its master writes, which is outdated, too",
            NewImage(3).Server("orders-0-0", RunsNewVersion).Server("orders-0-1", IsOutOfSync)
        },
        {
            "a replica reads what its newer master writes",
            NewImage(3).Rolled(0, 0).Server("orders-0-0", RunsNewVersion)
        },
        {
            "a replica of the same version is out of sync",
            NewImage(3).Rolled(0, 0).Server("orders-0-1", IsOutOfSync)
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Theory]
    [InlineData(3, true, "has served before and does not start")]
    [InlineData(0, true, "has served before and does not start")]
    [InlineData(3, false, "does not start")]
    public void A_single_pod_that_crashes_is_not_said_to_be_replaced(int restarts, bool isNoted, string words)
    {
        var given = Given.Cluster(1, replicas: 0)
            .Server("orders-0-0", HasNoImage)
            .Server("orders-0-0", server => server.Noted = note => isNoted ? note : note with { PodUid = "former" })
            .Pod("orders-0-0", pod =>
            {
                var status = pod.Pod.Status!;
                var crashed =
                    status.ContainerStatuses![0] with { RestartCount = restarts, LastState = new(Terminated: new(1)) };
                return pod with { Pod = pod.Pod with { Status = status with { ContainerStatuses = [crashed] } } };
            });

        var refusal = Assert.Single(ReplaceStuckPods.Plan(given.Build()).Refusals);

        Assert.StartsWith($"orders-0-0 {words}", refusal.Message, StringComparison.Ordinal);
    }

    static RedisClusterSpec Pause(RedisClusterSpec spec) => spec with { Update = new() { Paused = true } };

    static string Restores(int shard) => $"change the pod template of StatefulSet orders-{shard}: pod template";

    /// <summary>The replica of shard 1 was to try a template, and does not start.</summary>
    static Given Tried(Given given) => given
        .Server("orders-1-1", HasNoImage)
        .StatefulSet(1, HasFailedTemplate)
        .Observed(observation => observation with
        {
            Pods = [.. observation.Pods.Select(pod => pod.Name != "orders-1-1" ? pod : pod with
            {
                Pod = pod.Pod with { Metadata = Fail(pod.Pod.Metadata) },
            })],
        });

    /// <summary>Shard 0 has a master of the new version, and a replica of the old one that cannot follow it.</summary>
    static Given Stranded(Given given) => given
        .Rolled(0, 0)
        .Server("orders-0-0", RunsNewVersion)
        .Server("orders-0-1", IsOutOfSync);

    static V1StatefulSet IsUnseen(V1StatefulSet set) => set with { Metadata = set.Metadata with { Generation = 2 } };

    static V1StatefulSet HasFailedTemplate(V1StatefulSet set) => set with
    {
        Spec = set.Spec! with
        {
            Template = set.Spec.Template with { Metadata = Fail(set.Spec.Template.Metadata!) },
        },
    };

    static V1ObjectMeta Fail(V1ObjectMeta metadata) => metadata with
    {
        Annotations = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            [PodAnnotations.Format.Name] = $"{PodTemplates.Format}",
            [PodAnnotations.TemplateStamp.Name] = "failed",
        },
    };

    static void HasNoImage(GivenServer server) => Wait(server, "ImagePullBackOff");

    static Action<GivenServer> IsBeingCreated(double seconds) => server =>
    {
        Wait(server, "ContainerCreating");
        server.CreatedSecondsAgo = seconds;
    };

    static Action<GivenServer> HasNoHost(double seconds) => server =>
    {
        Wait(server, reason: null);
        server.CreatedSecondsAgo = seconds;
        server.Host = "";
        server.Unschedulable = "0/3 nodes are available";
    };

    static void Crashes(GivenServer server)
    {
        Wait(server, "CrashLoopBackOff");
        server.Container = server.Container! with
        {
            RestartCount = 3,
            LastState = new V1ContainerState { Terminated = new V1ContainerStateTerminated { ExitCode = 1 } },
        };
    }

    static void Wait(GivenServer server, string? reason)
    {
        server.WhyNoAnswer = "no answer";
        server.Container = new V1ContainerStatus
        {
            Name = ClusterNames.RedisContainer,
            State = new V1ContainerState { Waiting = new V1ContainerStateWaiting { Reason = reason } },
        };
    }

    static void IsMissing(GivenServer server) => server.Exists = false;

    static void IsEnding(GivenServer server)
    {
        HasNoImage(server);
        server.IsTerminating = true;
    }

    static ClusterObservation SidecarCrashes(ClusterObservation observation) => observation with
    {
        Pods = [.. observation.Pods.Select(pod => pod.Name != "orders-0-1" ? pod : pod with
        {
            Server = null,
            WhyNoAnswer = "no answer",
            Pod = pod.Pod with
            {
                Status = pod.Pod.Status! with
                {
                    ContainerStatuses =
                    [
                        .. pod.Pod.Status.ContainerStatuses!,
                        new V1ContainerStatus
                        {
                            Name = "sidecar",
                            State = new V1ContainerState { Waiting = new() { Reason = "CrashLoopBackOff" } },
                        },
                    ],
                },
            },
        })],
    };

    static Given Hidden(Given given, string pod) => given.Silent(pod).Marked(pod, GivenMesh.Istio);

    static void RunsNewVersion(GivenServer server) => server.Info["redis_version"] = "7.2.4";

    static void IsOutOfSync(GivenServer server) => server.Info["master_link_status"] = "down";
}
