namespace Slotwise.Reconcilers.State;

/// <summary>
/// The annotation on the credentials Secret that records the last key loss: <c>TIME RUN-ID... SECONDS/SLOTS</c>.
/// </summary>
/// <param name="RunIds">The run_ids of the servers whose losses have already been recorded.</param>
public sealed record KeyLossAnnotation(DateTimeOffset At, IReadOnlyList<string> RunIds)
{
    public static readonly Annotation<KeyLossAnnotation> Annotation =
        new("slotwise.dev/keys-lost", StoredOn.Credentials, Lasts.WithObject, Codecs.Of(Parse));

    /// <summary>The slots that lost keys; null if they are unknown.</summary>
    public SlotLoss? Lost { get; init; }

    public static KeyLossAnnotation? Of(V1Secret? secret) => Annotation.Read(secret);

    static KeyLossAnnotation? Parse(string text) =>
        text.Split(' ') is [var time, .. var runIds]
        && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at)
            ? new KeyLossAnnotation(at, Array.FindAll(runIds, word => SlotLoss.Parse(word) is null))
            {
                Lost = SlotLoss.Parse(runIds.LastOrDefault() ?? ""),
            }
            : null;

    public override string ToString() =>
        string.Join(' ', RunIds.Prepend($"{At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}").Append($"{Lost}")).TrimEnd();
}
