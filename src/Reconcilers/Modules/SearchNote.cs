namespace Slotwise.Reconcilers.Modules;

/// <summary>How far <see cref="SearchForUse"/> has come, as noted on the Secret with the credentials.</summary>
/// <param name="Subject">Changes with everything that makes a search worthless.</param>
/// <param name="Master">How many masters have been searched.</param>
/// <param name="Cursor">Where SCAN goes on at the next master.</param>
/// <param name="Result">Whether the search goes on, has found a use of the modules, or has ended without one.</param>
public sealed record SearchNote(string Subject, int Master = 0, string Cursor = "0", string Result = SearchNote.Running)
{
    public const string Running = "running";
    public const string Found = "found";
    public const string Done = "done";

    public bool HasFound => Result == Found;

    public bool IsDone => Result == Done;

    /// <summary>The beginning of a search, unless the note is about this subject.</summary>
    public static SearchNote Read(V1Secret? secret, string subject) =>
        secret?.Metadata.Annotations?.GetValueOrDefault(ClusterMetadata.ModuleSearchAnnotation)?.Split(' ')
            is [var noted, var digits, var cursor, var result]
        && noted == subject
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var master)
            ? new SearchNote(subject, master, cursor, result)
            : new SearchNote(subject);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Subject} {Master} {Cursor} {Result}");
}
