namespace Slotwise.Redis.Relays;

/// <summary>Classifies requests for the relay. A pub/sub confirmation has the kind of its request.</summary>
enum RequestKind : byte
{
    /// <summary>Gets one reply, which the relay does not inspect.</summary>
    Ordinary,

    /// <summary>An empty line or array, which gets no reply.</summary>
    Empty,

    /// <summary>A command such as BLPOP, which may block indefinitely and then consume an element.</summary>
    Blocking,
    Multi,

    /// <summary>EXEC or DISCARD.</summary>
    EndOfMulti,
    Watch,
    Unwatch,
    ReplyOn,
    ReplyOff,
    ReplySkip,

    Slots,
    Shards,
    Nodes,
    Replicas,

    Subscribe,
    Unsubscribe,
    PatternSubscribe,
    PatternUnsubscribe,
    ShardSubscribe,
    ShardUnsubscribe,

    Hello,
    Reset,
    Monitor,

    /// <summary>SYNC or PSYNC.</summary>
    Sync,

    /// <summary>A request, such as REPLCONF ACK, after which replies can no longer be matched to requests.</summary>
    Uncountable,
}

static class RequestKinds
{
    /// <summary>The length of the longest command word that the proxy must recognize: <c>punsubscribe</c>.</summary>
    public const int MaxWordLength = 12;

    /// <summary>Classifies a request by its first three words, in lower case, and its word count.</summary>
    public static RequestKind Of(ReadOnlySpan<char> name, ReadOnlySpan<char> second, ReadOnlySpan<char> third, long words) => name switch
    {
        _ when words == 0 => RequestKind.Empty,
        "cluster" => second switch
        {
            "slots" => RequestKind.Slots,
            "shards" => RequestKind.Shards,
            "nodes" => RequestKind.Nodes,
            "replicas" or "slaves" => RequestKind.Replicas,
            _ => RequestKind.Ordinary,
        },
        "client" when words == 3 && second is "reply" => third switch
        {
            "on" => RequestKind.ReplyOn,
            "off" => RequestKind.ReplyOff,
            "skip" => RequestKind.ReplySkip,
            _ => RequestKind.Ordinary,
        },
        "blpop" or "brpop" or "blmpop" or "blmove" or "blmovem" or "brpoplpush"
            or "bzpopmin" or "bzpopmax" or "bzmpop" or "xread" or "xreadgroup" => RequestKind.Blocking,
        "multi" when words == 1 => RequestKind.Multi,
        "exec" => RequestKind.EndOfMulti,
        "discard" when words == 1 => RequestKind.EndOfMulti,
        "watch" => RequestKind.Watch,
        "unwatch" => RequestKind.Unwatch,
        "subscribe" => RequestKind.Subscribe,
        "unsubscribe" => RequestKind.Unsubscribe,
        "psubscribe" => RequestKind.PatternSubscribe,
        "punsubscribe" => RequestKind.PatternUnsubscribe,
        "ssubscribe" => RequestKind.ShardSubscribe,
        "sunsubscribe" => RequestKind.ShardUnsubscribe,
        "hello" => RequestKind.Hello,
        "reset" when words == 1 => RequestKind.Reset,
        "monitor" when words == 1 => RequestKind.Monitor,
        "sync" or "psync" => RequestKind.Sync,
        "replconf" when second is "ack" or "getack" => RequestKind.Uncountable,
        _ => RequestKind.Ordinary,
    };

    public static bool AsksForTopology(this RequestKind kind) => kind is >= RequestKind.Slots and <= RequestKind.Replicas;

    public static bool ChangesSubscriptions(this RequestKind kind) => kind is >= RequestKind.Subscribe and <= RequestKind.ShardUnsubscribe;

    /// <summary>Whether the request can change what the server sends afterwards.</summary>
    public static bool ChangesReplies(this RequestKind kind) => kind >= RequestKind.Subscribe;
}
