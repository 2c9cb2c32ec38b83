namespace Slotwise.Reconcilers.Steps;

/// <summary>A server's replies to a step's commands, or the reason why none was sent.</summary>
public union Answer(IReadOnlyList<RespValue>, string)
{
    public IReadOnlyList<RespValue>? Replies => Value as IReadOnlyList<RespValue>;

    /// <summary>Why nothing was sent; empty if there are replies.</summary>
    public string Reason => Value as string ?? "";
}

/// <summary>A verified connection to a server, or the reason why there is none.</summary>
public union Opened(IRedisSession, string)
{
    public IRedisSession? Session => Value as IRedisSession;

    /// <summary>Why the connection was closed again; empty if there is a session.</summary>
    public string Reason => Value as string ?? "";
}
