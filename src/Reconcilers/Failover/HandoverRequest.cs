using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// A user's request to make a pod the master of its shard. It is an annotation on the pod, so that no GitOps tool
/// reapplies it.
/// </summary>
/// <param name="MadeAt">When the request was made, so that it can expire. Null if the value is not a timestamp.</param>
public sealed record HandoverRequest(PodObservation Pod, DateTimeOffset? MadeAt)
{
    public static readonly Annotation<DateTimeOffset?> Annotation =
        new("slotwise.dev/take-over", StoredOn.Pod, Lasts.WhileNeeded, Codecs.RoundedTime with { Parse = ParseTime });

    /// <summary>
    /// How long a user's request to promote a pod is valid. It must outlast the wait for an earlier election to expire.
    /// </summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How far in the future a user's handover request may be dated, as the user's clock may be ahead.
    /// </summary>
    static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(1);

    static readonly string[] Formats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    ObjectReference Target => ObjectReference.Of(Pod.Pod);

    public static HandoverRequest? On(PodObservation pod) =>
        Annotation.IsOn(pod.Pod) ? new(pod, Annotation.Read(pod.Pod)) : null;

    public static string ValueAt(DateTimeOffset time) => Annotation.Codec.Format(time)!;

    /// <summary>
    /// Returns why the user's handover request is invalid or expired, and how to fix it; null if valid.
    /// </summary>
    public string? FindProblem(DateTimeOffset now)
    {
        var fault = MadeAt is not { } made ? "is not a time"
            : now - made > Lifetime ? $"is more than {Lifetime.TotalMinutes} minutes old"
            : made - now > MaxClockSkew ? "is in the future"
            : null;
        return fault is null ? null : $"{Annotation} {fault}: set it to the current time, such as {ValueAt(now)}";
    }

    public Task WriteAsync(IKubernetesApi api, CancellationToken cancellationToken) =>
        Target.AnnotateAsync<V1Pod>(api, Annotation.To(MadeAt), cancellationToken);

    /// <summary>
    /// Removes the annotation, unless the pod has changed since it was read. So if the operator executes the request
    /// while the user withdraws it, only one of them succeeds.
    /// </summary>
    public async Task<bool> TryRemoveAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var metadata = AnnotationChanges.Patch([Annotation.Removal], Pod.Pod.Metadata.ResourceVersion);
        try
        {
            await Target.PatchAsync<V1Pod>(api, metadata, spec: null, cancellationToken);
            return true;
        }
        catch (KubernetesApiException e) when (e.IsConflict || e.IsNotFound)
        {
            return false;
        }
    }

    public AnnotatePod Removal(StepOutcome outcome) =>
        new(Target, Annotation.Removal, $"remove {Annotation} from pod {Pod.Name}", outcome);

    static DateTimeOffset? ParseTime(string text) => DateTimeOffset.TryParseExact(
        text, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
}
