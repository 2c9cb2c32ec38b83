using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Says why an exporter does not run, and which field to correct. Pods of an earlier template are left out: they are
/// replaced anyway, and the spec no longer says what they run.
/// </summary>
public static class ReportExporters
{
    public static RuleResult Plan(ClusterView view)
    {
        if (view.Spec.Metrics is not { Enabled: true } || InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        var refusals =
            from shard in RollState.Of(view).Shards
            from pod in shard.Pods
            where shard.IsCurrent(pod) && pod is { IsTerminating: false, Exporter: not null }
            let problem = Explain(ExporterSidecar.Of(shard.Pattern)!, pod.Name, pod.Exporter!)
            where problem is not null
            select new Refusal("ExporterFailing", $"{problem}, or set spec.metrics.enabled to false{Warn(pod)}");
        return RuleResult.Of([.. refusals]);
    }

    /// <summary>Kubernetes evicts a pod with a container that has never started, whatever its budget says.</summary>
    static string Warn(PodObservation pod) =>
        pod.Pod.Status?.Phase == "Pending" ? "; until then no disruption budget protects the pod from a drain" : "";

    /// <summary>Null for an exporter that runs, is on its way, or has ended for the first time.</summary>
    static string? Explain(V1Container wanted, string pod, V1ContainerStatus exporter)
    {
        var end = exporter switch
        {
            { State.Terminated: { } now, RestartCount: > 0 } => now,
            { State.Waiting.Reason: "CrashLoopBackOff" } => exporter.LastState?.Terminated,
            _ => null,
        };
        var waiting = exporter.State?.Waiting;
        if (end is null && waiting?.Reason is null or "" or "ContainerCreating" or "PodInitializing")
        {
            return null;
        }

        // With a very low limit the runtime cannot even start it, and says so only in words.
        var words = end?.Message ?? waiting?.Message ?? "";
        if (end?.Reason == "OOMKilled" || words.Contains("memory limit", StringComparison.Ordinal))
        {
            return $"spec.metrics.resources.limits.memory is {MemoryLimit(wanted)}, "
                + $"and the exporter of {pod} runs out of memory: raise it";
        }

        return $"spec.metrics.image is {wanted.Image}, and the exporter of {pod} " + (end is null
            ? $"does not start ({waiting!.Reason}: {words}): correct the image or spec.imagePullSecrets"
            : $"keeps ending with exit code {end.ExitCode}: "
                + $"see why with kubectl logs {pod} -c {exporter.Name} --previous and correct the image");
    }

    static string MemoryLimit(V1Container wanted) =>
        wanted.Resources?.Limits is { } limits && limits.TryGetValue("memory", out var limit)
            ? limit.ToString()
            : "not set";
}
