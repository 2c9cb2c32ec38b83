using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>The in-place resize of a running pod whose template differs only in the server's resources.</summary>
/// <param name="NewAnnotation">The annotation to write if the resize begins now.</param>
/// <param name="OldTemplate">The template that the pod was created from, or else that of its StatefulSet.</param>
sealed record PodResize(
    PodObservation Pod, ResizeAnnotation NewAnnotation, V1PodTemplateSpec OldTemplate, V1PodTemplateSpec Template)
{
    /// <summary>
    /// The lowest CPU limit that is set in place. Probes may time out below it, so a lower one goes through a rolling
    /// update, which tests it on one replica.
    /// </summary>
    const decimal MinCores = 0.1m;

    /// <summary>The headroom that a lowered memory limit must leave for probes and the server's growth.</summary>
    const long MinFreeBytes = 32 << 20;

    static readonly string[] Resizable = ["cpu", "memory"];

    /// <summary>The pod annotation that tracks this in-place resize; null if the resize has not begun.</summary>
    public ResizeAnnotation? Annotation =>
        ResizeAnnotation.Of(Pod) is { } annotation && annotation.TargetStamp == NewAnnotation.TargetStamp
            ? annotation
            : null;

    public V1ResourceRequirements Wanted { get; } = WithDefaultRequests(PodTemplates.RedisOf(Template));

    public bool IsApplied => HasResourcesOf(Pod, Template) && KubeletProblem is null;

    public bool IsRequested => Matches(ContainerOf(Pod)?.Resources, Wanted, tolerance: 0);

    public bool HasRestarted => Annotation is { } annotation && (Pod.Restarts > annotation.Restarts || !Pod.IsRunning);

    /// <summary>The kubelet's message for a deferred, infeasible or failed resize; null if there is none.</summary>
    public string? KubeletProblem => (
        from one in Pod.Pod.Status?.Conditions ?? []
        where one is { Type: "PodResizePending" } or { Type: "PodResizeInProgress", Reason: "Error" }
        select $"{one.Reason}: {one.Message}").FirstOrDefault();

    public bool Shrinks => Resizable.Any(name => LoweredLimit(name) is not null);

    public bool Grows => Resizable.Any(name =>
        Amount(Wanted.Limits, name) > Amount(ContainerOf(Pod)?.Resources?.Limits, name)
        || Amount(Wanted.Requests, name) > (Amount(ContainerOf(Pod)?.Resources?.Requests, name) ?? 0));

    /// <summary>
    /// Whether this in-place resize is risky enough to try on one pod first: the CPU limit is lowered, or the memory
    /// limit is lowered to less than twice the server's resident memory, which a fork may need.
    /// </summary>
    public bool NeedsCanary =>
        LoweredLimit("cpu") is not null || 2 * Pod.Server?.Info.ResidentMemory > LoweredLimit("memory");

    /// <summary>Returns a resize's new CPU or memory limit if it is lower or the pod has none; else null.</summary>
    public decimal? LoweredLimit(string name) =>
        Amount(Wanted.Limits, name) is { } next && !(Amount(Pod.Container?.Resources?.Limits, name) <= next)
            ? next
            : null;

    /// <summary>Returns why the pod must be replaced instead; null if it can be resized in place.</summary>
    public string? FindObstacle()
    {
        var former = WithDefaultRequests(PodTemplates.RedisOf(OldTemplate));
        return this switch
        {
            { HasRestarted: true } => "its server has exited meanwhile",
            { Annotation: not null, IsApplied: true } => null,
            { Annotation.Failure: { } failure } => failure,
            { Pod.Container.Resources: null } => "the kubelet does not resize pods, as before Kubernetes 1.33",
            _ when QosClassOf(OldTemplate) != QosClassOf(Template) =>
                $"the QoS class changes to {QosClassOf(Template)}",
            _ when Drops(former.Limits, Wanted.Limits) || Drops(Wanted.Limits, former.Limits) =>
                "a limit is added or removed",
            _ when Drops(former.Requests, Wanted.Requests) => "a request is removed",
            _ when Wanted.Requests!.Except(former.Requests!).Any(entry => !Resizable.Contains(entry.Key)) =>
                "a resource other than CPU and memory changes",
            _ when WouldRestart(Pod) => "its resizePolicy would restart the server",
            { IsRequested: true } => null,
            _ when LoweredLimit("cpu") < MinCores => "a CPU limit below 100m must be tested on a new pod first",
            { Shrinks: true, Pod.Server: null } => "its server does not answer",
            _ when LoweredLimit("memory") is { } limit
                && Pod.Server!.Info.ResidentMemory > Math.Min(limit * 0.9m, limit - MinFreeBytes) =>
                "its process takes too much of the new memory limit",
            _ => null,
        };

        static bool Drops(IReadOnlyDictionary<string, Quantity>? was, IReadOnlyDictionary<string, Quantity>? next) =>
            was!.Keys.Except(next!.Keys).Any();
    }

    /// <summary>Whether the pod has the template's resources. Kernels round, so the status may be 0.1% off.</summary>
    public static bool HasResourcesOf(PodObservation pod, V1PodTemplateSpec template)
    {
        var wanted = WithDefaultRequests(PodTemplates.RedisOf(template));
        return Matches(ContainerOf(pod)?.Resources, wanted, tolerance: 0)
            && Matches(pod.Container?.Resources, wanted, 0.001m);
    }

    public static bool WouldRestart(PodObservation pod) =>
        ContainerOf(pod)?.ResizePolicy?.Any(one => one.RestartPolicy == "RestartContainer") == true;

    public static V1Container? ContainerOf(PodObservation pod) => PodTemplates.RedisOf(new() { Spec = pod.Pod.Spec });

    static decimal? Amount(IReadOnlyDictionary<string, Quantity>? amounts, string name) =>
        amounts?.GetValueOrDefault(name).Amount is > 0 and var amount ? amount : null;

    static bool Matches(V1ResourceRequirements? present, V1ResourceRequirements wanted, decimal tolerance) =>
        new[] { (present?.Limits, wanted.Limits), (present?.Requests, wanted.Requests) }.All(pair =>
            pair.Item2!.All(one =>
                Math.Abs((Amount(pair.Item1, one.Key) ?? 0) - one.Value.Amount) <= tolerance * (1 + one.Value.Amount)));

    /// <summary>Returns the container's resources with missing requests defaulted to the limits, as in a pod.</summary>
    static V1ResourceRequirements WithDefaultRequests(V1Container? container)
    {
        var limits = container?.Resources?.Limits?.ToDictionary() ?? [];
        var requests = (container?.Resources?.Requests?.AsEnumerable() ?? []).UnionBy(limits, entry => entry.Key);
        return new() { Limits = limits, Requests = requests.ToDictionary() };
    }

    static string QosClassOf(V1PodTemplateSpec template)
    {
        var amounts = (
            from resources in template.Spec!.Containers.Concat(template.Spec.InitContainers ?? [])
                .Select(WithDefaultRequests)
            from name in Resizable
            select (Limit: Amount(resources.Limits, name), Request: Amount(resources.Requests, name))).ToList();
        return amounts.TrueForAll(one => one is (null, null)) ? "BestEffort"
            : amounts.TrueForAll(one => one.Limit is not null && one.Limit == one.Request) ? "Guaranteed"
            : "Burstable";
    }
}
