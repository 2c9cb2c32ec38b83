namespace Slotwise.Reconcilers.State;

/// <summary>The annotation on a pod that is being, or has been, resized in place.</summary>
/// <param name="BaseStamp">The stamp (hash) of the pod's template without its resources.</param>
/// <param name="TargetStamp">The template stamp that the pod gets when the resize completes; null afterwards.</param>
/// <param name="Failure">Why the resize failed, so that the pod has to be replaced instead.</param>
public sealed record ResizeAnnotation(
    string BaseStamp,
    string? TargetStamp = null,
    DateTimeOffset Since = default,
    int Restarts = 0,
    string? Failure = null)
{
    public static readonly Annotation<ResizeAnnotation> Annotation =
        new("slotwise.dev/resize", StoredOn.Pod, Lasts.WithObject, Codecs.Of(Parse));

    public static ResizeAnnotation? Of(PodObservation pod) => Annotation.Read(pod.Pod);

    /// <summary>Whether the pod was resized, so that it may have been created from another template.</summary>
    public static bool IsOn(PodObservation pod) => Of(pod) is not null;

    static ResizeAnnotation? Parse(string text) =>
        text.Split(' ', 5) switch
        {
            [var baseStamp] => new(baseStamp),
            [var baseStamp, var targetStamp, var time, var count, .. var failure]
                when DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var since)
                    && int.TryParse(count, CultureInfo.InvariantCulture, out var restarts) =>
                new(baseStamp, targetStamp, since, restarts, failure.FirstOrDefault()),
            _ => null,
        };

    public override string ToString() =>
        TargetStamp is null ? BaseStamp : $"{BaseStamp} {TargetStamp} {Since:O} {Restarts} {Failure}".TrimEnd();
}
