using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>A running pod that differs from the wanted template only in the resources of its server.</summary>
/// <param name="Next">The note of a resize that begins now.</param>
/// <param name="Former">The template that the pod was made from, or else that of its StatefulSet.</param>
sealed record PodResize(PodObservation Pod, ResizeNote Next, V1PodTemplateSpec Former, V1PodTemplateSpec Template)
{
    /// <summary>With less, probes may time out. A rolling update finds that out on one replica.</summary>
    const decimal LeastCores = 0.1m;

    /// <summary>For the probes, and for what the server takes next.</summary>
    const long LeastFreeBytes = 32 << 20;

    static readonly string[] Resizable = ["cpu", "memory"];

    /// <summary>The note of this very resize; null before it has begun.</summary>
    public ResizeNote? Note => ResizeNote.Of(Pod) is { } note && note.Wanted == Next.Wanted ? note : null;

    public V1ResourceRequirements Wanted { get; } = Complete(PodTemplates.RedisOf(Template));

    public bool HasArrived => Fits(Pod, Template) && Trouble is null;

    public bool IsRequested => Has(ContainerOf(Pod)?.Resources, Wanted, slack: 0);

    public bool HasRestarted => Note is { } note && (Pod.Restarts > note.Restarts || !Pod.IsRunning);

    /// <summary>What the kubelet says of a resize that it has put off or cannot make.</summary>
    public string? Trouble => (
        from one in Pod.Pod.Status?.Conditions ?? []
        where one is { Type: "PodResizePending" } or { Type: "PodResizeInProgress", Reason: "Error" }
        select $"{one.Reason}: {one.Message}").FirstOrDefault();

    public bool Shrinks => Resizable.Any(name => Lowered(name) is not null);

    public bool Grows => Resizable.Any(name =>
        Amount(Wanted.Limits, name) > Amount(ContainerOf(Pod)?.Resources?.Limits, name)
        || Amount(Wanted.Requests, name) > (Amount(ContainerOf(Pod)?.Resources?.Requests, name) ?? 0));

    /// <summary>A process that would fit twice into its new memory can even fork there.</summary>
    public bool NeedsTrial => Lowered("cpu") is not null || 2 * Pod.Server?.Info.ResidentMemory > Lowered("memory");

    /// <summary>The new limit, if it is below the present one or there is none yet.</summary>
    public decimal? Lowered(string name) =>
        Amount(Wanted.Limits, name) is { } next && !(Amount(Pod.Container?.Resources?.Limits, name) <= next)
            ? next
            : null;

    /// <summary>Why the pod has to be replaced; null while it may be resized.</summary>
    public string? FindObstacle()
    {
        var former = Complete(PodTemplates.RedisOf(Former));
        return this switch
        {
            { HasRestarted: true } => "its server has ended meanwhile",
            { Note: not null, HasArrived: true } => null,
            { Note.Failure: { } failure } => failure,
            { Pod.Container.Resources: null } => "the kubelet does not resize pods, as before Kubernetes 1.33",
            _ when ClassOf(Former) != ClassOf(Template) => $"the QoS class changes to {ClassOf(Template)}",
            _ when Drops(former.Limits, Wanted.Limits) || Drops(Wanted.Limits, former.Limits) =>
                "a limit is added or removed",
            _ when Drops(former.Requests, Wanted.Requests) => "a request is removed",
            _ when Wanted.Requests!.Except(former.Requests!).Any(entry => !Resizable.Contains(entry.Key)) =>
                "more than processor and memory changes",
            _ when WouldRestart(Pod) => "its resizePolicy would restart the server",
            { IsRequested: true } => null,
            _ when Lowered("cpu") < LeastCores => "a processor limit below 100m has to prove itself on a new pod",
            { Shrinks: true, Pod.Server: null } => "its server does not answer",
            _ when Lowered("memory") is { } limit
                && Pod.Server!.Info.ResidentMemory > Math.Min(limit * 0.9m, limit - LeastFreeBytes) =>
                "its process takes too much of the new memory limit",
            _ => null,
        };

        static bool Drops(IReadOnlyDictionary<string, Quantity>? was, IReadOnlyDictionary<string, Quantity>? next) =>
            was!.Keys.Except(next!.Keys).Any();
    }

    /// <summary>Kernels round, so the kubelet may report a little less or more.</summary>
    public static bool Fits(PodObservation pod, V1PodTemplateSpec template)
    {
        var wanted = Complete(PodTemplates.RedisOf(template));
        return Has(ContainerOf(pod)?.Resources, wanted, slack: 0) && Has(pod.Container?.Resources, wanted, 0.001m);
    }

    public static bool WouldRestart(PodObservation pod) =>
        ContainerOf(pod)?.ResizePolicy?.Any(one => one.RestartPolicy == "RestartContainer") == true;

    public static V1Container? ContainerOf(PodObservation pod) => PodTemplates.RedisOf(new() { Spec = pod.Pod.Spec });

    static decimal? Amount(IReadOnlyDictionary<string, Quantity>? amounts, string name) =>
        amounts?.GetValueOrDefault(name).Amount is > 0 and var amount ? amount : null;

    static bool Has(V1ResourceRequirements? present, V1ResourceRequirements wanted, decimal slack) =>
        new[] { (present?.Limits, wanted.Limits), (present?.Requests, wanted.Requests) }.All(pair =>
            pair.Item2!.All(one =>
                Math.Abs((Amount(pair.Item1, one.Key) ?? 0) - one.Value.Amount) <= slack * (1 + one.Value.Amount)));

    /// <summary>In a new pod, a limit is also the request unless there is one.</summary>
    static V1ResourceRequirements Complete(V1Container? container)
    {
        var limits = container?.Resources?.Limits?.ToDictionary() ?? [];
        var requests = (container?.Resources?.Requests?.AsEnumerable() ?? []).UnionBy(limits, entry => entry.Key);
        return new() { Limits = limits, Requests = requests.ToDictionary() };
    }

    static string ClassOf(V1PodTemplateSpec template)
    {
        var amounts = (
            from resources in template.Spec!.Containers.Concat(template.Spec.InitContainers ?? []).Select(Complete)
            from name in Resizable
            select (Limit: Amount(resources.Limits, name), Request: Amount(resources.Requests, name))).ToList();
        return amounts.TrueForAll(one => one is (null, null)) ? "BestEffort"
            : amounts.TrueForAll(one => one.Limit is not null && one.Limit == one.Request) ? "Guaranteed"
            : "Burstable";
    }
}
