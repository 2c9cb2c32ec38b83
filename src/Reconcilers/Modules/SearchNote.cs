namespace Slotwise.Reconcilers.Modules;

/// <summary>The progress of <see cref="SearchForUse"/>, stored as an annotation on the credentials Secret.</summary>
/// <param name="Subject">A hash of everything whose change invalidates the search.</param>
/// <param name="Master">How many masters have been searched.</param>
/// <param name="Cursor">The SCAN cursor on the next master.</param>
/// <param name="Result">Whether the search is running, has found a use, or has finished without one.</param>
public sealed record SearchNote(string Subject, int Master = 0, string Cursor = "0", string Result = SearchNote.Running)
{
    public const string Running = "running";
    public const string Found = "found";
    public const string Done = "done";

    public static readonly Annotation<SearchNote> Annotation =
        new("slotwise.dev/module-search", Carrier.Credentials, Lasts.WithObject, Codecs.Of(Parse));

    public bool HasFound => Result == Found;

    public bool IsDone => Result == Done;

    /// <summary>Reads the saved progress. If it is for another subject, a new search starts.</summary>
    public static SearchNote Read(V1Secret? secret, string subject) =>
        Annotation.Read(secret) is { } note && note.Subject == subject ? note : new SearchNote(subject);

    static SearchNote? Parse(string text) =>
        text.Split(' ') is [var subject, var digits, var cursor, var result] && Codecs.Count.Parse(digits) is { } master
            ? new SearchNote(subject, master, cursor, result)
            : null;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Subject} {Master} {Cursor} {Result}");
}
