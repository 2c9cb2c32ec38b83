namespace Slotwise.Reconcilers.State;

/// <summary>The last loss of keys, as noted on the Secret with the credentials: <c>TIME PROCESS... LOST</c></summary>
/// <param name="Processes">The run ids of the servers whose losses are accounted for.</param>
public sealed record LossNote(DateTimeOffset At, IReadOnlyList<string> Processes)
{
    public static readonly Annotation<LossNote> Annotation =
        new("slotwise.dev/keys-lost", Carrier.Credentials, Lasts.WithObject, Codecs.Of(Parse));

    /// <summary>Null where the slots are unknown.</summary>
    public SlotLoss? Lost { get; init; }

    public static LossNote? Of(V1Secret? secret) => Annotation.Read(secret);

    static LossNote? Parse(string text) =>
        text.Split(' ') is [var time, .. var processes]
        && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at)
            ? new LossNote(at, Array.FindAll(processes, word => SlotLoss.Parse(word) is null))
            {
                Lost = SlotLoss.Parse(processes.LastOrDefault() ?? ""),
            }
            : null;

    public override string ToString() =>
        string.Join(' ', Processes.Prepend($"{At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}").Append($"{Lost}")).TrimEnd();
}
