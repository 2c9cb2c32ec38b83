using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Provisioning;

/// <summary>A usual start is a phase, and anything else has its cause named.</summary>
public sealed class StartPhaseTests
{
    const string Pod = "orders-1-1";
    const string Refused = $"{Pod}: Connection refused";
    const string Unbound = "pod has unbound immediate PersistentVolumeClaims";

    static readonly V1ContainerStatus Running = new() { Name = "redis", State = new(Running: new()) };

    static readonly RuleTable Table = new(view => [.. StartPhase.Of(view, WaitForPods.Plan(view).Waits).Messages])
    {
        { "a new pod does not listen yet", Silent(2, Running), "starting 1 pod" },
        { "its container is being created", Silent(29, Waiting("ContainerCreating")), "starting 1 pod" },
        { "it takes unusually long", Silent(31, Running), Refused },
        { "a clock is wrong", Silent(-600, Running), Refused },
        { "its image is missing", Silent(2, Waiting("ErrImagePull"), "no image"), $"{Pod}: no image" },
        { "it has crashed", Silent(2, Running with { RestartCount = 1 }), Refused },
        { "no node has room", Silent(2, Running).Server(Pod, pod => pod.Unschedulable = "full"), $"{Pod}: full" },
        { "its volume is being made", WithoutVolume(2), "starting 1 pod" },
        { "its volume does not come", WithoutVolume(31), $"{Pod}: {Unbound}" },
        { "it has served before", Silent(2, Running).Server(Pod, pod => pod.Noted = note => note), Refused },
        {
            "its probe has not run yet",
            Given.Cluster(3).Server(Pod, pod => (pod.CreatedSecondsAgo, pod.IsReady) = (2, false)),
            "checking readiness"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Of_a_pod(string situation) => Table.Check(situation);

    [Theory]
    [InlineData(2, null, "waiting for the restore Job's pod")]
    [InlineData(2, "ContainerCreating", "waiting for the restore Job's pod")]
    [InlineData(2, "ErrImagePull", "Job job: ")]
    [InlineData(31, null, "Job job: it has no pod yet")]
    public void Of_a_Job(int age, string? waitsFor, string start)
    {
        var job = new V1Job { Metadata = new() { Name = "job", CreationTimestamp = Given.Now.AddSeconds(-age) } };
        V1Pod[] pods = waitsFor is null
            ? []
            : [new() { Metadata = new(), Status = new() { ContainerStatuses = [Waiting(waitsFor)] } }];

        Assert.StartsWith(start, new JobRun(job, pods).DescribeWait("restore", Given.Now));
    }

    static V1ContainerStatus Waiting(string reason) => Running with { State = new(Waiting: new() { Reason = reason }) };

    static Given WithoutVolume(int age) => Silent(age, Running).Server(Pod, pod => pod.Unschedulable = Unbound);

    static Given Silent(int age, V1ContainerStatus container, string why = "Connection refused") =>
        Given.Cluster(3).Server(Pod, pod =>
        {
            pod.CreatedSecondsAgo = age;
            pod.Container = container;
            pod.WhyNoAnswer = why;
            pod.IsReady = false;
            pod.Noted = note => note with { PodUid = "earlier" };
        });
}
