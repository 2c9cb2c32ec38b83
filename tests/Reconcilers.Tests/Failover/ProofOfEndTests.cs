using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Failover;

/// <summary>
/// What proves that the process of a silent master ended. One master of two is lost, so no majority is left: without
/// proof its replica is not promoted.
/// </summary>
public sealed class ProofOfEndTests
{
    const string Master = "orders-0-0";
    const string Unproven = "waits: AwaitingProof";

    static readonly string[] Proven = ["promote orders-0-1 in place of orders-0-0", "waits: Promoting"];

    static readonly RuleTable Table = new(PromoteReplicas.Plan)
    {
        // its pod is there
        { "its container runs", Given.Cluster(2).Silent(Master), Unproven },
        { "its kubelet reports that the container ended", Given.Cluster(2).Ended(Master), Proven },
        {
            "its container ended, and the host does not report any more",
            Given.Cluster(2).Ended(Master).Host("host-0", host => host with { ReadySince = null }),
            Unproven
        },
        {
            "its host does not report",
            Given.Cluster(2).Silent(Master).Host("host-0", host => host with { ReadySince = null }),
            Unproven
        },
        {
            "its host is out of service",
            Given.Cluster(2).Silent(Master).Host("host-0", OutOfService),
            Proven
        },
        { "nothing listens on its port", Given.Cluster(2).Silent(Master).Pod(Master, Refusing), Unproven },

        // its container was started again
        { "a new container runs and has no server yet", Restarted(), Proven },
        {
            "a new container runs, and the kubelet has forgotten the last one",
            Restarted().Server(Master, master => master.Container = master.Container! with { LastState = null }),
            Proven
        },
        {
            "a kubelet that restarted has not probed the same container again yet",
            Restarted().Server(Master, master => master.Noted = note => note with { Restarts = 1 }),
            Unproven
        },
        {
            "its container ended in a pod that was not noted yet",
            Given.Cluster(2).Ended(Master)
                .Server(Master, master => master.Noted = note => note with { PodUid = "earlier" }),
            Proven
        },

        // its pod is gone
        { "its pod is gone", Gone(), Unproven },
        { "its pod is gone, and so is the host", Gone().Host("host-0", _ => null), Proven },
        { "its pod is gone, and the host is out of service", Gone().Host("host-0", OutOfService), Proven },
        {
            "its pod is gone, and the host had reported the end of the process",
            Gone().Observed(observation => observation with { TerminatedPods = ["orders-0-0-uid"] }),
            Proven
        },
        {
            "its pod is gone, and the end of the process was noted",
            Gone().Server(Master, master => master.Noted = note => note with { HasExited = true }),
            Proven
        },
        {
            "its pod is gone, and its host was not noted",
            Gone().Host("host-0", _ => null).Noted(0, MemberAnnotation.Annotation.Name, null),
            Unproven
        },

        // another pod has its name
        { "its pod was replaced two minutes ago", Replaced(secondsAgo: 120), Unproven },
        { "its pod was replaced longer ago than a process takes to end", Replaced(secondsAgo: 151), Proven },
        {
            "its pod was replaced long ago, and the host has reported for a short time",
            Replaced(secondsAgo: 151).Host("host-0", host => host with { ReadySince = Given.Now.AddSeconds(-149) }),
            Unproven
        },
        {
            "its successor on the same host has the lock on the volume",
            Replaced(secondsAgo: 1).Pod(Master, pod => pod with { ExitedPredecessor = "orders-0-0-uid" }),
            Proven
        },
        {
            "its successor on another host has the lock on the volume",
            Replaced(secondsAgo: 1).Pod(Master, pod => pod with
            {
                ExitedPredecessor = "orders-0-0-uid",
                Pod = pod.Pod with { Spec = pod.Pod.Spec! with { NodeName = "host-1" } },
            }),
            Unproven
        },
        {
            "its successor has the lock on the volume, and a kernel of its own",
            Replaced(secondsAgo: 1).Pod(Master, pod => pod with
            {
                ExitedPredecessor = "orders-0-0-uid",
                Pod = pod.Pod with { Spec = pod.Pod.Spec! with { RuntimeClassName = "kata" } },
            }),
            Unproven
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given Gone() => Given.Cluster(2).Server(Master, master => master.Exists = false);

    static Given Replaced(double secondsAgo) => Given.Cluster(2).Silent(Master)
        .Server(Master, master => master.CreatedSecondsAgo = secondsAgo)
        .Pod(Master, pod => pod with
        {
            Pod = pod.Pod with
            {
                Metadata = pod.Pod.Metadata with { Uid = "successor" },
                Status = pod.Pod.Status! with { PodIP = "10.0.9.9" },
            },
        });

    static Given Restarted() => Given.Cluster(2).Silent(Master).Server(Master, master =>
        master.Container = new V1ContainerStatus
        {
            Name = ClusterNames.RedisContainer,
            RestartCount = 1,
            Started = false,
            State = new V1ContainerState { Running = new V1ContainerStateRunning() },
            LastState = new V1ContainerState { Terminated = new V1ContainerStateTerminated() },
        });

    static NodeObservation OutOfService(NodeObservation host) => host with { ReadySince = null, IsOutOfService = true };

    static PodObservation Refusing(PodObservation pod) => pod with { RefusesConnections = true };
}
