namespace Slotwise.Reconcilers.Steps;

/// <summary>Computes a pod's usage of a ResourceQuota, the way Kubernetes counts it.</summary>
public static class PodQuotaUsage
{
    /// <param name="pod">The pod after admission.</param>
    /// <param name="resource">As a quota names it: <c>pods</c>, <c>cpu</c>, <c>limits.memory</c> and so on.</param>
    public static decimal Of(V1PodSpec pod, string resource)
    {
        if (resource is "pods" or "count/pods")
        {
            return 1;
        }

        var (isLimit, name) = resource.Split('.', 2) switch
        {
            ["limits", var limited] => (true, limited),
            ["requests", var requested] => (false, requested),
            _ => (false, resource),
        };

        // Native sidecars run beside every later container. Other init containers run one at a time.
        var (sidecars, whileStarting) = (0m, 0m);
        foreach (var container in pod.InitContainers ?? [])
        {
            var amount = Read(container.Resources) ?? 0;
            whileStarting = Math.Max(whileStarting, sidecars + amount);
            sidecars += container.RestartPolicy == "Always" ? amount : 0;
        }

        var whileRunning = sidecars + pod.Containers.Sum(container => Read(container.Resources) ?? 0);
        var total = Read(pod.Resources) ?? Math.Max(whileStarting, whileRunning);
        return isLimit && total == 0 ? 0 : total + (Find(pod.Overhead) ?? 0);

        decimal? Read(V1ResourceRequirements? resources) => Find(isLimit ? resources?.Limits : resources?.Requests);

        decimal? Find(IReadOnlyDictionary<string, Quantity>? amounts) =>
            amounts is not null && amounts.TryGetValue(name, out var found) ? found.Amount : null;
    }

    /// <summary>Whether the pod is in the scopes of a quota; null if the quota has a scope that is unknown.</summary>
    public static bool? IsCounted(V1PodSpec pod, V1ResourceQuota quota)
    {
        var scopes = (quota.Spec?.Scopes ?? []).Select(scope => new V1ScopeRequirement(scope, "Exists"))
            .Concat(quota.Spec?.ScopeSelector?.MatchExpressions ?? []);
        return scopes.Aggregate((bool?)true, (all, scope) => all & IsIn(pod, scope));
    }

    /// <summary>
    /// Estimates the pod that admission would create from a template, for when no dry run shows it. Values that the
    /// template leaves unset are assumed to get the same defaults as in the pod that is being replaced.
    /// </summary>
    public static V1PodSpec Estimate(V1PodSpec template, V1PodSpec? outgoing)
    {
        return template with
        {
            Containers = [.. template.Containers.Select(container => Fill(container, outgoing?.Containers))],
            InitContainers = [.. (template.InitContainers ?? []).Select(init => Fill(init, outgoing?.InitContainers))],
            Overhead = outgoing?.Overhead,
            PriorityClassName = template.PriorityClassName ?? outgoing?.PriorityClassName,
        };

        static V1Container Fill(V1Container container, IReadOnlyList<V1Container>? before)
        {
            var own = container.Resources;
            var old = before?.FirstOrDefault(other => other.Name == container.Name)?.Resources;
            var limits = FirstOf(own?.Limits, old?.Limits);
            var requests = FirstOf(own?.Requests, own?.Limits, old?.Requests);
            return container with { Resources = new V1ResourceRequirements { Limits = limits, Requests = requests } };
        }
    }

    static SortedDictionary<string, Quantity> FirstOf(params IReadOnlyDictionary<string, Quantity>?[] sources)
    {
        var amounts = sources.OfType<IReadOnlyDictionary<string, Quantity>>().SelectMany(source => source);
        return new(amounts.DistinctBy(amount => amount.Key).ToDictionary(), StringComparer.Ordinal);
    }

    static bool? IsIn(V1PodSpec pod, V1ScopeRequirement scope) => (scope.ScopeName, scope.Operator) switch
    {
        ("Terminating", _) => pod.ActiveDeadlineSeconds is not null,
        ("NotTerminating", _) => pod.ActiveDeadlineSeconds is null,
        ("BestEffort", _) => IsBestEffort(pod),
        ("NotBestEffort", _) => !IsBestEffort(pod),
        ("PriorityClass", "Exists") => pod.PriorityClassName is not null,
        ("PriorityClass", "DoesNotExist") => pod.PriorityClassName is null,
        ("PriorityClass", var test) => (scope.Values?.Contains(pod.PriorityClassName) == true) == (test == "In"),
        _ => null,
    };

    static bool IsBestEffort(V1PodSpec pod) => Of(pod with { Overhead = null }, "cpu") == 0
        && Of(pod with { Overhead = null }, "memory") == 0;
}
