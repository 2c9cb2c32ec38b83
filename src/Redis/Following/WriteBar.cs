namespace Slotwise.Redis;

/// <summary>
/// A server is closed by asking for more replicas than any server has. The number also says how far the switch-over
/// is, so that the source's own operator can tell, and needs no connection to the other side.
/// </summary>
public static class WriteBar
{
    public const string Directive = "min-replicas-to-write";

    /// <summary>A multiple of it is added to the former value while the switch-over may still be taken back.</summary>
    public const int Tentative = 1_000_000;

    /// <summary>From here on the server is closed for good, and the number is the switch-over's token.</summary>
    public const int FirstToken = 1_000_000_000;

    /// <summary>A selector that allows no command marks a user of a RedisCluster who may not write.</summary>
    public const string ReadOnlyMark = "(~slotwise-read-only";

    /// <summary>The users of a RedisCluster have this word once its operator keeps it closed without the bar.</summary>
    public const string HandedOverMark = "(~slotwise-handed-over";

    /// <summary>The name of the connections of an operator that honours the bar. Earlier ones would reset it.</summary>
    public const string OperatorName = "slotwise-keeps-closed";

    public static int Read(IReadOnlyDictionary<string, string> directives) =>
        int.TryParse(directives.GetValueOrDefault(Directive), CultureInfo.InvariantCulture, out var value) ? value : 0;
}
