namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Describes one version of the pod scripts in the ConfigMap's annotation: <c>1=HASH,untried</c> if no pod has been
/// ready with it yet, or <c>0=HASH,gate@TIME</c> if its gate.sh was replaced at that time.
/// </summary>
public sealed record ScriptAnnotation(int Number, string Hash, bool IsUntried, DateTimeOffset? NewGateSince)
{
    const string Untried = "untried";
    const string Gate = "gate@";

    public static readonly Annotation<IReadOnlyList<ScriptAnnotation>> Annotation =
        new("slotwise.dev/scripts", StoredOn.ConfigMap, Lasts.WithObject, Codecs.List(" ", Codecs.Of(Parse)));

    public override string ToString() => $"{Number}={Hash}"
        + (IsUntried ? $",{Untried}" : "")
        + (NewGateSince is null ? "" : $",{Gate}{Codecs.RoundedTime.Write(NewGateSince)}");

    static ScriptAnnotation? Parse(string text) =>
        text.Split('=', ',') is [var digits, var hash, .. var flags] && Codecs.Count.Parse(digits) is { } number
            ? new(number, hash, flags is [Untried, ..], ParseGateTime(flags.LastOrDefault()))
            : null;

    static DateTimeOffset? ParseGateTime(string? flag) =>
        flag?.Split(Gate) is ["", var time] ? Codecs.RoundedTime.Parse(time) : null;
}
