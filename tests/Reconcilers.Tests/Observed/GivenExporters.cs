using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>Clusters with <c>spec.metrics</c>, and what kubelets report of exporters that do not run.</summary>
static class GivenExporters
{
    public static readonly V1ContainerStatus NoImage = Waiting("ImagePullBackOff");

    public static RedisClusterSpec WithMetrics(RedisClusterSpec spec) =>
        spec with { Metrics = new RedisClusterMetrics { Enabled = true } };

    public static RedisClusterSpec NoMetrics(RedisClusterSpec spec) => spec with { Metrics = null };

    /// <summary>Every pod has an exporter, and the Secret has its password.</summary>
    public static Given Exporting(int shards = 3) => Given.Cluster(shards).MadeFrom(WithMetrics).HasExporterPassword();

    public static Given HasExporterPassword(this Given given) => given.Observed(observation =>
    {
        var secret = Credentials.BuildSecret(observation.Cluster, "operator", "replication", optional: (Credentials.ExporterUser, "figures"));
        var secrets = observation.Objects.Secrets.Skip(1).Prepend(GivenObjects.Live(secret));
        return observation with { Objects = observation.Objects with { Secrets = [.. secrets] } };
    });

    public static V1ContainerStatus Waiting(string reason, string message = "the kubelet's words") => new()
    {
        Name = RedisClusterMetrics.ContainerName,
        State = new V1ContainerState { Waiting = new V1ContainerStateWaiting(reason, message) },
    };

    public static V1ContainerStatus Crashing(string reason, int exitCode) => Waiting("CrashLoopBackOff") with
    {
        RestartCount = 3,
        LastState = new V1ContainerState { Terminated = new V1ContainerStateTerminated { Reason = reason, ExitCode = exitCode } },
    };

    /// <summary>The container <c>exporter</c> of these pods has this status, and so they are not ready. Their servers are as they were.</summary>
    public static Given ExporterIs(this Given given, V1ContainerStatus status, params string[] pods) =>
        pods.Aggregate(given, (changed, name) => changed.Pod(name, pod => With(pod, status)));

    static PodObservation With(PodObservation pod, V1ContainerStatus exporter) => pod with
    {
        Pod = pod.Pod with
        {
            Status = pod.Pod.Status! with
            {
                Conditions = [new V1Condition { Type = "Ready", Status = "False" }],
                ContainerStatuses = [exporter, pod.Container! with { Ready = pod.IsReady }],
            },
        },
    };
}
