namespace Slotwise.Tools.Live;

/// <summary>A server that the CLI queries with the applications' login.</summary>
/// <param name="Endpoint">Where the CLI reaches it, or null for a pod without an address.</param>
sealed record ServerClient(string Pod, int Shard, bool IsMaster, RedisEndpoint? Endpoint, ServerSessions Sessions)
{
    /// <summary>Distinguishes the CLI from applications in the slow log and in CLIENT LIST.</summary>
    public const string ClientName = "slotwise-terminal";

    static readonly RedisCommand[] Preamble = [new("CLIENT", "SETNAME", ClientName), new("READONLY")];

    /// <summary>The slots of its shard, or empty if unknown.</summary>
    public SlotSet Slots { get; init; } = SlotSet.Empty;

    public bool IsInSync { get; init; }

    RedisEndpoint Address => Endpoint ?? throw new RedisProtocolException("no server with an address was found");

    /// <summary>Pipelines the commands. Errors of individual commands are returned as replies.</summary>
    public async Task<RespValue[]> QueryAsync(IEnumerable<RedisCommand> commands, CancellationToken token)
    {
        var server = Sessions.Pool.Get(Address, Pod, Sessions.Login);
        var replies = await server.ExecuteAsync([.. Preamble, .. commands], Sessions.CommandTimeout, token);
        return [.. replies.Skip(Preamble.Length)];
    }

    public async Task<RespValue> QueryAsync(RedisCommand command, CancellationToken token) =>
        (await QueryAsync([command], token))[0].ThrowIfError();

    public async Task<T> QueryAsync<T>(RedisCommand<T> command, CancellationToken token) =>
        command.Read((await QueryAsync([command], token))[0]);

    public Task<RedisConnection> ConnectAsync(CancellationToken token) =>
        RedisConnection.ConnectAsync(Address, Sessions.Login, Sessions.Options, token);
}
