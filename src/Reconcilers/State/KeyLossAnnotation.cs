namespace Slotwise.Reconcilers.State;

/// <summary>The annotation on the credentials Secret for the last key loss: <c>TIME PROCESS... LOST</c>.</summary>
/// <param name="Processes">The run_ids of the servers whose losses have already been recorded.</param>
public sealed record KeyLossAnnotation(DateTimeOffset At, IReadOnlyList<string> Processes)
{
    public static readonly Annotation<KeyLossAnnotation> Annotation =
        new("slotwise.dev/keys-lost", Carrier.Credentials, Lasts.WithObject, Codecs.Of(Parse));

    /// <summary>The slots that lost keys; null if they are unknown.</summary>
    public SlotLoss? Lost { get; init; }

    public static KeyLossAnnotation? Of(V1Secret? secret) => Annotation.Read(secret);

    static KeyLossAnnotation? Parse(string text) =>
        text.Split(' ') is [var time, .. var processes]
        && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at)
            ? new KeyLossAnnotation(at, Array.FindAll(processes, word => SlotLoss.Parse(word) is null))
            {
                Lost = SlotLoss.Parse(processes.LastOrDefault() ?? ""),
            }
            : null;

    public override string ToString() =>
        string.Join(' ', Processes.Prepend($"{At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}").Append($"{Lost}")).TrimEnd();
}
