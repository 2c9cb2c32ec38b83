using Microsoft.Extensions.Logging;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Opens logging scopes, whose values become fields of the JSON log.</summary>
public static class LogScopes
{
    /// <summary>Adds the fields <c>step</c>, <c>pod</c> and <c>shard</c>, and names the cluster.</summary>
    public static IDisposable? BeginStepScope(this ILogger logger, NamespacedName cluster, StepLabel step) =>
        logger.BeginScope<KeyValuePair<string, object>[]>([new("step", step.Name), .. Fields(cluster, step.Targets)]);

    /// <summary>Adds the fields <c>pod</c> and <c>shard</c>, and names the cluster.</summary>
    public static IDisposable? BeginPodScope(this ILogger logger, NamespacedName cluster, string pod) =>
        logger.BeginScope<KeyValuePair<string, object>[]>([.. Fields(cluster, [pod])]);

    /// <summary>Returns the log fields. Pod and shard are included only if all targets share them.</summary>
    static IEnumerable<KeyValuePair<string, object>> Fields(NamespacedName cluster, IEnumerable<string?> targets)
    {
        // A reconcile's log scope has these two fields as well, but background watchers log outside that scope.
        yield return new("namespace", cluster.Namespace);
        yield return new("name", cluster.Name);

        var locations = targets.Select(target => ObjectLocation.Of(cluster.Name, target)).ToList();
        if (locations.Select(location => location?.Pod).Distinct().ToList() is [{ } pod])
        {
            yield return new("pod", pod);
        }

        if (locations.Select(location => location?.Shard).Distinct().ToList() is [{ } shard])
        {
            yield return new("shard", shard);
        }
    }
}
