namespace Slotwise.Reconcilers.Objects;

/// <summary>A pod annotation that names the expected mounted files. A change makes the kubelet sync at once.</summary>
/// <param name="At">When the sync was requested; null if the request will not be repeated.</param>
public sealed record FileSyncRequest(string Stamp, DateTimeOffset? At = null)
{
    /// <summary>The annotation for a server's TLS files, a gateway's settings, or a follower's instructions.</summary>
    public static readonly Annotation<FileSyncRequest> Files =
        new("slotwise.dev/files", StoredOn.Pod, Lasts.WithObject, Codecs.Of(Parse));

    public static readonly Annotation<FileSyncRequest> Credentials =
        new("slotwise.dev/credentials", StoredOn.Pod, Lasts.WithObject, Codecs.Of(Parse));

    public override string ToString() => At is null ? Stamp : $"{Stamp} {At:O}";

    static FileSyncRequest? Parse(string text) => text.Split(' ') switch
    {
        [var stamp] => new(stamp),
        [var stamp, var time] when Codecs.Time.Parse(time) is { } at => new(stamp, at),
        _ => null,
    };
}
