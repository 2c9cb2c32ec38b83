using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Reports why a metrics exporter does not run, and which field to correct. Pods of an outdated template are skipped:
/// they will be replaced anyway, and the spec no longer describes them.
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
            from shard in RolloutState.Of(view).Shards
            from pod in shard.Pods
            where shard.IsCurrent(pod) && pod is { IsTerminating: false, Exporter: not null }
            let problem = Explain(ExporterSidecar.Of(shard.SharedTemplate)!, pod.Name, pod.Exporter!)
            where problem is not null
            select new Refusal("ExporterFailing", $"{problem}, or set spec.metrics.enabled to false{Warn(pod)}");
        return RuleResult.Of([.. refusals]);
    }

    /// <summary>Returns a message suffix warning that a drain evicts a Pending pod despite its PDB.</summary>
    static string Warn(PodObservation pod) =>
        pod.Pod.Status?.Phase == "Pending" ? "; until then no disruption budget protects the pod from a drain" : "";

    /// <summary>Describes the exporter's failure; null if it is running, starting, or has exited only once.</summary>
    static string? Explain(V1Container wanted, string pod, V1ContainerStatus exporter)
    {
        var exit = exporter switch
        {
            { State.Terminated: { } now, RestartCount: > 0 } => now,
            { State.Waiting.Reason: "CrashLoopBackOff" } => exporter.LastState?.Terminated,
            _ => null,
        };
        var waiting = exporter.State?.Waiting;
        if (exit is null && waiting?.Reason is null or "" or "ContainerCreating" or "PodInitializing")
        {
            return null;
        }

        // With a very low memory limit, the runtime cannot even start the container, and says so only in the message.
        var message = exit?.Message ?? waiting?.Message ?? "";
        if (exit?.Reason == "OOMKilled" || message.Contains("memory limit", StringComparison.Ordinal))
        {
            return $"spec.metrics.resources.limits.memory is {MemoryLimit(wanted)}, "
                + $"and the exporter of {pod} runs out of memory: raise it";
        }

        return $"spec.metrics.image is {wanted.Image}, and the exporter of {pod} " + (exit is null
            ? $"does not start ({waiting!.Reason}: {message}): correct the image or spec.imagePullSecrets"
            : $"keeps exiting with code {exit.ExitCode}: "
                + $"see why with kubectl logs {pod} -c {exporter.Name} --previous and correct the image");
    }

    static string MemoryLimit(V1Container wanted) =>
        wanted.Resources?.Limits is { } limits && limits.TryGetValue("memory", out var limit)
            ? limit.ToString()
            : "not set";
}
