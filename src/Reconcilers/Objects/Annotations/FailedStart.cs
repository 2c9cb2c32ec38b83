namespace Slotwise.Reconcilers.Objects;

/// <summary>The restart count of a server that fails to start, and a hash of its files at that time.</summary>
public sealed record FailedStart(int Restarts, string FilesHash)
{
    public static readonly Annotation<FailedStart> Annotation =
        new("slotwise.dev/failed-with", StoredOn.Pod, Lasts.WithObject, Codecs.Of(Parse));

    public override string ToString() => $"{Restarts} {FilesHash}";

    static FailedStart? Parse(string text) =>
        text.Split(' ') is [var count, var files] && Codecs.Count.Parse(count) is { } restarts
            ? new(restarts, files)
            : null;
}
