namespace Slotwise.Tools.Live;

/// <summary>A server that a command asks with the login of applications.</summary>
/// <param name="Endpoint">Where this machine reaches it; null for a pod without an address.</param>
sealed record AskedServer(string Pod, int Shard, bool IsMaster, RedisEndpoint? Endpoint, ServerSessions Sessions)
{
    /// <summary>Tells these questions from those of applications, in the slow log and in the list of clients.</summary>
    public const string ClientName = "slotwise-terminal";

    static readonly RedisCommand[] Greeting = [new("CLIENT", "SETNAME", ClientName), new("READONLY")];

    /// <summary>Those of its shard; empty if they are unknown.</summary>
    public SlotSet Slots { get; init; } = SlotSet.Empty;

    public bool IsInSync { get; init; }

    RedisEndpoint Address => Endpoint ?? throw new RedisProtocolException("no server with an address was found");

    /// <summary>Errors of single commands are replies.</summary>
    public async Task<RespValue[]> AskAsync(IEnumerable<RedisCommand> commands, CancellationToken token)
    {
        var node = Sessions.Pool.Get(Address, Pod, Sessions.Login);
        var replies = await node.ExecuteAsync([.. Greeting, .. commands], Sessions.Patience, token);
        return [.. replies.Skip(Greeting.Length)];
    }

    public async Task<RespValue> AskAsync(RedisCommand command, CancellationToken token) =>
        (await AskAsync([command], token))[0].ThrowIfError();

    public async Task<T> AskAsync<T>(RedisCommand<T> command, CancellationToken token) =>
        command.Read((await AskAsync([command], token))[0]);

    public Task<RedisConnection> ConnectAsync(CancellationToken token) =>
        RedisConnection.ConnectAsync(Address, Sessions.Login, Sessions.Options, token);
}
