namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Describes one version of the pod scripts in the ConfigMap's annotation: <c>1=HASH,untried</c> if no pod has been
/// ready with it yet.
/// </summary>
public sealed record ScriptAnnotation(int Number, string Hash, bool IsUntried)
{
    const string Untried = "untried";

    public static readonly Annotation<IReadOnlyList<ScriptAnnotation>> Annotation =
        new("slotwise.dev/scripts", StoredOn.ConfigMap, Lasts.WithObject, Codecs.List(" ", Codecs.Of(Parse)));

    public override string ToString() => $"{Number}={Hash}" + (IsUntried ? $",{Untried}" : "");

    static ScriptAnnotation? Parse(string text) =>
        text.Split('=', ',') is [var digits, var hash, .. var flags] && Codecs.Count.Parse(digits) is { } number
            ? new(number, hash, flags is [Untried, ..])
            : null;
}
