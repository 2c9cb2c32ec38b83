using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Observed.GivenExporters;

namespace Slotwise.Reconcilers.Tests.Provisioning;

/// <summary>The status names why a pod is unready whose server runs.</summary>
public sealed class UnreadyPodsTests
{
    const string Pod = "orders-1-1";
    const string Stalls = "SidecarFailing";
    const string Describe = $"(see kubectl describe pod {Pod} -n default)";
    const string Logs = $"(see kubectl logs {Pod} -n default -c side --previous)";

    static readonly V1ContainerStatus Running = new() { Name = "side", Started = true, State = new(Running: new()) };

    static readonly RuleTable Table = new(view =>
    [
        .. WaitForPods.Plan(view).Waits.Select(wait => wait.Message.Replace($"{Pod} is not ready: ", "", StringComparison.Ordinal)),
        .. UnreadyPods.RefuseSidecars(view).Refusals.Select(refusal => refusal.Reason),
    ])
    {
        { "a sidecar crashes", Unready(Crashing("Error", 3)), $"container side keeps exiting with code 3 {Logs}", Stalls },
        {
            "a native sidecar runs out of memory",
            Unready(Crashing("OOMKilled", 137), isNative: true),
            $"container side keeps running out of memory {Logs}",
            Stalls
        },
        {
            "a sidecar lacks its image",
            Unready(NoImage),
            "container side does not start (ImagePullBackOff: the kubelet's words)",
            Stalls
        },
        {
            "the spec has another template already",
            Unready(NoImage).Wants(spec => spec with { Image = "redis:7.2" }),
            "container side does not start (ImagePullBackOff: the kubelet's words)"
        },
        { "a sidecar fails its probe", Unready(Running), $"container side does not pass its readiness probe {Describe}" },
        {
            "a sidecar fails its startup probe",
            Unready(Running with { Started = false }),
            $"container side has not passed its startup probe {Describe}"
        },
        {
            "a readiness gate is closed",
            Unready(null, reason: "ReadinessGatesNotReady"),
            "a readiness gate holds it back: the condition's words"
        },
        {
            "the host does not report",
            Unready(null).Host("host-2", host => host with { ReadySince = null }),
            "its node host-2 does not report"
        },
        {
            "the server's own probe fails",
            Unready(null, isServerReady: false),
            $"container redis does not pass its readiness probe, though the server answers {Describe}"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Names_the_cause(string situation) => Table.Check(situation);

    static Given Unready(V1ContainerStatus? sidecar, bool isNative = false, string? reason = null, bool isServerReady = true)
    {
        V1ContainerStatus[] sidecars = sidecar is null ? [] : [sidecar with { Name = "side" }];
        return Given.Cluster(3).Pod(Pod, pod => pod with
        {
            Pod = pod.Pod with
            {
                Status = pod.Pod.Status! with
                {
                    Conditions = [new() { Type = "Ready", Status = "False", Reason = reason, Message = "the condition's words" }],
                    InitContainerStatuses = isNative ? sidecars : null,
                    ContainerStatuses = [pod.Container! with { Ready = isServerReady }, .. isNative ? [] : sidecars],
                },
            },
        });
    }
}
