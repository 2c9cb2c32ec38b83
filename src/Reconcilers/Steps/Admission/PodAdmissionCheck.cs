namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Checks by a dry run whether the API server would admit the pods that a StatefulSet will create. A StatefulSet
/// accepts any template: LimitRanges, quotas, Pod Security and webhooks only check its pods. If the operator lacks the
/// permission for the dry run, the pods count as admitted.
/// </summary>
/// <param name="Name">The name of the pod to check.</param>
public sealed record PodAdmissionCheck(ObjectReference Set, string Name)
{
    /// <summary>
    /// How soon a rejected dry run of a pod is retried, as no watch reports admission policy changes.
    /// </summary>
    static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    /// <summary>The most characters to quote from a rejection, as a webhook may return a long report.</summary>
    const int MaxMessageLength = 1000;

    /// <summary>
    /// The pods that must fit into the quotas, in the order of their creation. Each replaces the pod that has its name
    /// now.
    /// </summary>
    public IReadOnlyList<string> PodsForQuota { get; init; } = [Name];

    /// <summary>The pod template to test by a dry run; null to use the one that the StatefulSet has now.</summary>
    public V1PodTemplateSpec? Template { get; init; }

    /// <summary>
    /// Whether the replacement pod also gets a new PVC, which is then dry-run too. A quota error for that PVC is
    /// ignored, as the old PVC still counts.
    /// </summary>
    public bool HasNewClaim { get; init; }

    /// <summary>Returns a refusal if the pod's replacement would be rejected; null if it may be deleted.</summary>
    public async Task<StepOutcome?> FindRefusalAsync(StepContext context, CancellationToken cancellationToken)
    {
        var set = await context.Kubernetes.GetAsync<V1StatefulSet>(Set.Namespace, Set.Name, cancellationToken);
        var spec = set.Spec! with { Template = Template ?? set.Spec.Template };
        return await FindRefusalAsync(set with { Spec = spec }, context, cancellationToken);
    }

    /// <summary>
    /// Returns a refusal if the API server would reject a replacement pod created from this changed StatefulSet.
    /// </summary>
    public Task<StepOutcome?> FindRefusalAsync(V1StatefulSet set, StepContext context, CancellationToken token) =>
        EvaluateAsync(
            async () => HasNewClaim
                && await CheckClaimAsync(set, context.Kubernetes, token) is { } refusal
                && ExceededQuota.Read(refusal) is null
                    ? refusal
                    : await CheckPodAsync(set, context.Kubernetes, token),
            $"no pod is replaced, as the API server would refuse the replacement of {Name}",
            "Correct the spec or that rule, or revert the change",
            context.Time);

    /// <summary>Returns why a missing pod is not created; null if both it and its PVC would be admitted.</summary>
    public Task<StepOutcome?> ExplainMissingAsync(
        V1StatefulSet set, bool hasClaim, StepContext context, CancellationToken token) =>
        EvaluateAsync(
            async () => (hasClaim ? null : await CheckClaimAsync(set, context.Kubernetes, token))
                ?? await CheckPodAsync(set, context.Kubernetes, token),
            $"{Name} cannot be created, as the API server refuses it",
            "Correct the spec or that rule",
            context.Time);

    static async Task<StepOutcome?> EvaluateAsync(
        Func<Task<string?>> check, string what, string remedy, TimeProvider time)
    {
        var start = time.GetTimestamp();
        string? message;
        try
        {
            message = await check();
        }
        catch (KubernetesUnreachableException e) when (time.GetElapsedTime(start) > RetryInterval)
        {
            message = $"{e.Message}, as when an admission webhook hangs";
        }

        if (message is null)
        {
            return null;
        }

        // Back off after a slow dry run: a hung webhook blocks the reconcile, and a failover may await the next one.
        var backoff = 5 * time.GetElapsedTime(start);
        var line = message[..Math.Min(message.Length, MaxMessageLength)].ReplaceLineEndings(" ").TrimEnd(' ', '.');
        return StepOutcome.Refused($"{what}: {line}. {remedy}", "PodRefused") with
        {
            RetryAfter = backoff > RetryInterval ? backoff : RetryInterval,
        };
    }

    async Task<string?> CheckClaimAsync(V1StatefulSet set, IKubernetesApi api, CancellationToken token) =>
        StatefulSetPods.ClaimFor(set, Name) is { } claim
        && await DryRunAsync<V1PersistentVolumeClaim>(api, claim, token) is string refusal
            ? refusal
            : null;

    async Task<string?> CheckPodAsync(V1StatefulSet set, IKubernetesApi api, CancellationToken token)
    {
        // Quotas are checked last, and only the first exceeded one is reported. Its usage includes the old pod.
        var result = await DryRunAsync<V1Pod>(api, StatefulSetPods.PodFor(set, Name), token);
        var refusal = result.Value as string;
        var exceeded = ExceededQuota.Read(refusal);
        if (exceeded is null && (refusal is not null || PodsForQuota.Count <= 1))
        {
            return refusal;
        }

        var quotas = await ListQuotasAsync(api, token);
        if (exceeded is null && quotas.Count > 0 && result is not V1Pod)
        {
            // A pod of this name exists, so the dry run did not show what admission adds. Repeat it without a name.
            var unnamed = StatefulSetPods.PodFor(set, Name);
            unnamed["metadata"]!.AsObject().Remove("name");
            result = await DryRunAsync<V1Pod>(api, unnamed, token);
        }

        var admitted = result.Value as V1Pod;
        if (exceeded is null && (quotas.Count == 0 || admitted is null))
        {
            return null;
        }

        var cluster = set.Metadata.Labels?.GetValueOrDefault(RedisClusterLabels.Cluster);
        var options = new ListOptions { LabelSelector = $"{RedisClusterLabels.Cluster}={cluster}", Limit = null };
        var pods = (await api.ListAsync<V1Pod>(Set.Namespace, options, token)).Items;
        var outgoing = PodsForQuota.Select(name => pods.FirstOrDefault(pod => pod.Metadata.Name == name)).ToList();
        var incoming = admitted?.Spec
            ?? PodQuotaUsage.Estimate(set.Spec!.Template.Spec!, outgoing.FirstOrDefault()?.Spec);
        return QuotaCheck.FindRefusal(quotas, exceeded, incoming, outgoing);
    }

    async Task<IReadOnlyList<V1ResourceQuota>> ListQuotasAsync(IKubernetesApi api, CancellationToken token)
    {
        try
        {
            return (await api.ListAsync<V1ResourceQuota>(Set.Namespace, new ListOptions { Limit = null }, token)).Items;
        }
        catch (KubernetesApiException e) when (e.IsForbidden)
        {
            return [];
        }
    }

    async Task<DryRun<T>> DryRunAsync<T>(IKubernetesApi api, JsonObject obj, CancellationToken token)
        where T : class, IKubernetesObject<T>
    {
        try
        {
            return await api.DryRunCreateAsync<T>(Set.Namespace, obj, token);
        }
        catch (KubernetesApiException e)
            when (e.IsAlreadyExists || Mentions(e, "cannot create resource") || Mentions(e, "does not support dry run"))
        {
            return default;
        }
        catch (KubernetesApiException e)
            when (e is { IsInvalid: true } or { IsForbidden: true, IsNamespaceTerminating: false }
                || Mentions(e, "webhook")
                || Mentions(e, "denied request"))
        {
            // Matched by text: a webhook or policy picks its own HTTP status, and a webhook that is down causes a 500.
            return e.Message;
        }
    }

    static bool Mentions(KubernetesApiException e, string message) =>
        e.Message.Contains(message, StringComparison.Ordinal);

    /// <summary>
    /// An object as it was admitted, or the rejection message. It is neither if the name is taken, or if the dry run is
    /// not permitted or supported.
    /// </summary>
    union DryRun<T>(T, string);
}
