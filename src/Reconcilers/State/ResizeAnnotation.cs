namespace Slotwise.Reconcilers.State;

/// <summary>The annotation on a pod that is being, or has been, resized in place.</summary>
/// <param name="Basis">The stamp (hash) of the pod's template without its resources.</param>
/// <param name="Wanted">The template stamp that the pod gets when the resize completes; null afterwards.</param>
/// <param name="Failure">Why the resize failed, so that the pod has to be replaced instead.</param>
public sealed record ResizeAnnotation(
    string Basis, string? Wanted = null, DateTimeOffset Since = default, int Restarts = 0, string? Failure = null)
{
    public static readonly Annotation<ResizeAnnotation> Annotation =
        new("slotwise.dev/resize", Carrier.Pod, Lasts.WithObject, Codecs.Of(Parse));

    public static ResizeAnnotation? Of(PodObservation pod) => Annotation.Read(pod.Pod);

    static ResizeAnnotation? Parse(string text) =>
        text.Split(' ', 5) switch
        {
            [var basis] => new(basis),
            [var basis, var wanted, var time, var count, .. var failure]
                when DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var since)
                    && int.TryParse(count, CultureInfo.InvariantCulture, out var restarts) =>
                new(basis, wanted, since, restarts, failure.FirstOrDefault()),
            _ => null,
        };

    public override string ToString() =>
        Wanted is null ? Basis : $"{Basis} {Wanted} {Since:O} {Restarts} {Failure}".TrimEnd();
}
