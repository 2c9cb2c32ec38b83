using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Laws;

/// <summary>A whole cluster is not rolled while a Job has been running for long enough to be known.</summary>
sealed class JobsAreLeftAlone() : Law("backups", "no update disturbs a Job")
{
    static readonly TimeSpan Observing = TimeSpan.FromSeconds(4);

    TimeSpan? _since;

    public override void Tick()
    {
        var hasJob = World.Kubernetes.Store.List<V1Job>().Any();
        var isRunning = hasJob && World.Kubernetes.Caches.Pods.List().Any(pod =>
            pod is { Metadata.DeletionTimestamp: null, Status.ContainerStatuses: [{ State.Running: not null }] }
            && pod.Metadata.Labels?.ContainsKey(RedisClusterLabels.Archiver) != true
            && pod.Metadata.Labels?.ContainsKey(RedisClusterLabels.Job) == true);
        _since = isRunning && World.FindBroken() is null ? _since ?? World.Simulator.Now : null;
    }

    public override void BeforeWrite(ObjectWrite write) => Tick();

    public override void Stopped(ObjectWrite write, IReadOnlyList<StoppedPod> pods)
    {
        if (World.ApiHasBeenCalm && World.Simulator.Now - _since > Observing && pods.Any(pod => pod.Worked))
        {
            Violated(write.ObjectName, "is stopped while a Job runs", "the Job has to begin again");
        }
    }
}
