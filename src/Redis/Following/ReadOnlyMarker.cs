namespace Slotwise.Redis;

/// <summary>
/// Makes a server read-only by setting min-replicas-to-write higher than any replica count. The value also encodes the
/// switchover's stage, so the source's own operator can read it without a connection to the other side.
/// </summary>
public static class ReadOnlyMarker
{
    public const string Directive = "min-replicas-to-write";

    /// <summary>
    /// While a switchover can still be rolled back, min-replicas-to-write is its original value plus a multiple of
    /// this.
    /// </summary>
    public const int Tentative = 1_000_000;

    /// <summary>
    /// A min-replicas-to-write of at least this means that the switchover is final, and the server stays read-only. The
    /// value is then a random token that identifies the switchover.
    /// </summary>
    public const int FirstToken = 1_000_000_000;

    /// <summary>An ACL selector without commands that marks a RedisCluster's user as read-only.</summary>
    public const string ReadOnlySelector = "(~slotwise-read-only";

    /// <summary>
    /// An ACL selector by which the source's operator shows the follower that ACLs now keep the source read-only, so
    /// min-replicas-to-write is no longer needed.
    /// </summary>
    public const string HandedOverSelector = "(~slotwise-handed-over";

    /// <summary>
    /// The operator's client name. It shows a follower that the source's operator keeps a min-replicas-to-write set by
    /// a switchover, which earlier releases would reset.
    /// </summary>
    public const string OperatorClientName = "slotwise-keeps-closed";

    public static int Read(IReadOnlyDictionary<string, string> directives) =>
        int.TryParse(directives.GetValueOrDefault(Directive), CultureInfo.InvariantCulture, out var value) ? value : 0;
}
