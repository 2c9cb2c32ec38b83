namespace Slotwise.Reconcilers.Modules;

/// <summary>The progress of <see cref="SearchModuleUsage"/>, in an annotation on the credentials Secret.</summary>
/// <param name="InputHash">A hash of everything whose change invalidates the search.</param>
/// <param name="Master">How many masters have been searched.</param>
/// <param name="Cursor">The SCAN cursor on the next master.</param>
/// <param name="Result">Whether the search is running, has found a use, or has finished without one.</param>
public sealed record SearchProgress(
    string InputHash, int Master = 0, string Cursor = "0", string Result = SearchProgress.Running)
{
    public const string Running = "running";
    public const string Found = "found";
    public const string Done = "done";

    public static readonly Annotation<SearchProgress> Annotation =
        new("slotwise.dev/module-search", StoredOn.Credentials, Lasts.WithObject, Codecs.Of(Parse));

    public bool HasFound => Result == Found;

    public bool IsDone => Result == Done;

    /// <summary>
    /// Reads the saved position of the scan for keys of removed modules. If it was saved with another input hash, the
    /// scan starts over.
    /// </summary>
    public static SearchProgress Read(V1Secret? secret, string inputHash) =>
        Annotation.Read(secret) is { } position && position.InputHash == inputHash
            ? position
            : new SearchProgress(inputHash);

    static SearchProgress? Parse(string text) =>
        text.Split(' ') is [var inputHash, var digits, var cursor, var result]
        && Codecs.Count.Parse(digits) is { } master
            ? new SearchProgress(inputHash, master, cursor, result)
            : null;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{InputHash} {Master} {Cursor} {Result}");
}
