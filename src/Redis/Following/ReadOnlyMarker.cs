namespace Slotwise.Redis;

/// <summary>
/// Makes a server read-only by setting min-replicas-to-write higher than any replica count. The value also encodes the
/// switchover's stage, so the source's own operator can read it without a connection to the other side.
/// </summary>
public static class ReadOnlyMarker
{
    public const string Directive = "min-replicas-to-write";

    /// <summary>A multiple of this is added to the previous value while the switchover can be rolled back.</summary>
    public const int Tentative = 1_000_000;

    /// <summary>From this value on, the server stays read-only and the value is the switchover token.</summary>
    public const int FirstToken = 1_000_000_000;

    /// <summary>An ACL selector without commands that marks a RedisCluster's user as read-only.</summary>
    public const string ReadOnlySelector = "(~slotwise-read-only";

    /// <summary>An ACL selector that shows that the operator now blocks writes without min-replicas-to-write.</summary>
    public const string HandedOverSelector = "(~slotwise-handed-over";

    /// <summary>The client name of operators that preserve this setting. Earlier releases would reset it.</summary>
    public const string OperatorClientName = "slotwise-keeps-closed";

    public static int Read(IReadOnlyDictionary<string, string> directives) =>
        int.TryParse(directives.GetValueOrDefault(Directive), CultureInfo.InvariantCulture, out var value) ? value : 0;
}
