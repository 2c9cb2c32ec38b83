using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Builds events for OOM kills, and for how masters that lost their data were restarted, above all if keys were lost.
/// </summary>
public static class StartReport
{
    /// <summary>
    /// How recent a server's start or OOM kill must be to get an event. An older one was reported already or is stale.
    /// </summary>
    static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    public static IEnumerable<(EventType Type, string Reason, string Message)> Of(ClusterObservation observation)
    {
        var killed = observation.Pods
            .Where(pod => OomKill.Is(pod.LastExit) && observation.At - pod.LastExit!.FinishedAt < MaxAge);
        foreach (var pod in killed)
        {
            yield return (EventType.Warning, "OutOfMemory", $"{pod.Name} {OomKill.Message}: {OomKill.Remedy}");
        }

        var recent = observation.Members.Where(pod => pod.Server!.Info.Uptime < MaxAge).ToList();
        if (observation.Cluster.Spec.Modules is null && UnloadedModules.Describe(observation, recent) is { } unloaded)
        {
            yield return (EventType.Normal, "ModulesNotLoaded", $"{unloaded}: {UnloadedModules.Remedy}");
        }

        foreach (var pod in recent)
        {
            var lost = $"{pod.Name} (server {pod.Server!.Id}) lost what it had in memory and started";
            switch (pod.Server.Start)
            {
                case StartDecision.Replaced:
                    yield return (
                        EventType.Normal,
                        "ReturnedAsReplica",
                        $"{pod.Name} exited without a handover and came back after another server had taken its slots");
                    break;
                case StartDecision.Emptied:
                    yield return (EventType.Warning, "KeysLost", $"{lost} empty: no other server had its keys");
                    break;
                case StartDecision.Restored:
                    yield return (
                        EventType.Warning,
                        "RestoredFromDump",
                        $"{lost} from the older dump on its volume: no other server had anything newer");
                    break;
                case StartDecision.Resigned:
                    yield return (
                        EventType.Warning,
                        "KeysLost",
                        $"{lost} empty, because the annotation {PodAnnotations.StartEmpty} allows it. "
                        + "An unreachable replica may still have the keys");
                    break;
            }
        }
    }
}
