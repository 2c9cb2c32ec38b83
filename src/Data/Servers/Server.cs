using System.Security.Authentication;
using System.Security.Cryptography;

namespace Slotwise.Data.Servers;

/// <summary>The address and credentials of one server.</summary>
/// <param name="MemoryLimit">Its container's memory limit; null if there is none.</param>
public sealed record ServerAddress(string Name, RedisEndpoint Endpoint, RedisCredentials? Login, long? MemoryLimit)
{
    /// <summary>Whether the server is in the Redis that a standby copies. Its errors suggest different fixes.</summary>
    public bool IsSource { get; init; }

    /// <summary>The database and key patterns to copy from this server. Connections select that database.</summary>
    public KeyChoice Choice { get; init; } = KeyChoice.None;
}

/// <summary>Lists the servers of a cluster as they are now.</summary>
public delegate Task<IReadOnlyList<ServerAddress>> ServerList(CancellationToken token);

/// <summary>A connection to one server process. Failures throw a <see cref="TransferException"/>.</summary>
sealed class Server(ServerAddress address, IBulkSession connection, IPlatform platform) : IAsyncDisposable, IDisposable
{
    /// <summary>The reply timeout. A server responds slowly while it forks or loads a large value.</summary>
    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(60);

    const string CheckLogin = "check spec.follow.user and spec.follow.passwordSecret";

    public ServerAddress Address => address;

    /// <summary>The clock and network that the connection was opened with.</summary>
    public IPlatform Platform => platform;

    /// <summary>The server's INFO from when the connection was opened.</summary>
    public RedisInfo Info { get; private set; } = RedisInfo.Parse("");

    public static async Task<Server> ConnectAsync(ServerAddress address, IPlatform platform, CancellationToken token)
    {
        Server? server = null;
        try
        {
            server = new(address, await platform.ConnectAsync(address.Endpoint, address.Login, token), platform);
            server.Info = await server.QueryAsync(ServerCommands.Info(), token);
            await server.SelectAsync(token);
            return Interlocked.Exchange(ref server, null);
        }
        catch (RedisException error)
        {
            throw ConnectionError(address, error);
        }
        finally
        {
            await (server?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    public static TransferException ConnectionError(ServerAddress address, Exception error)
    {
        var (reason, text) = (address.IsSource, error) switch
        {
            (false, RedisAuthenticationException) => (Failure.ServerRefused, "refuses the credentials: check them"),
            (false, _) =>
                (Failure.Interrupted, $"does not answer ({error.Message}): try again when the cluster is Ready"),
            (_, RedisAuthenticationException) => (Failure.SourceRefused, $"refuses the credentials: {CheckLogin}"),
            (_, { InnerException: AuthenticationException or CryptographicException }) => (Failure.SourceRefused,
                $"fails at TLS ({error.GetBaseException().Message}): "
                + "check the Secrets and serverName of spec.follow.tls"),
            _ => (Failure.SourceUnreachable, $"does not answer ({error.Message}): check spec.follow.address, "
                + "network policies, and whether it wants TLS or a client certificate"),
        };
        return new TransferException(reason, $"{address.Name} {text}", error);
    }

    /// <summary>Opens another connection, and throws if the server has restarted since.</summary>
    public async Task<Server> ConnectAgainAsync(CancellationToken token)
    {
        var again = await ConnectAsync(address, platform, token);
        if (again.Info.RunId == Info.RunId)
        {
            return again;
        }

        await again.DisposeAsync();
        throw new TransferException(Failure.Interrupted, $"{this} has restarted: try again");
    }

    public async Task<T> QueryAsync<T>(RedisCommand<T> command, CancellationToken token) =>
        command.Read(await RunAsync(command, token));

    public async Task<RespValue> RunAsync(RedisCommand command, CancellationToken token) =>
        Check(command.Name, (await SendAsync([command], ReplyTimeout, token))[0]);

    /// <summary>Sends commands. Error replies are returned, not thrown.</summary>
    public async Task<IReadOnlyList<RespValue>> SendAsync(
        RedisCommand[] commands, TimeSpan timeout, CancellationToken token)
    {
        try
        {
            return await connection.ExecuteAsync(commands, timeout, token);
        }
        catch (RedisException error)
        {
            throw ConnectionError(address, error);
        }
    }

    public RespValue Check(string what, RespValue reply) =>
        reply.IsError ? throw Refusal(what, reply.ErrorText) : reply;

    public TransferException Refusal(string what, string error)
    {
        var (reason, remedy) = error.Split(' ')[0] switch
        {
            "MOVED" or "ASK" or "TRYAGAIN" or "CLUSTERDOWN" or "LOADING" or "READONLY" or "NOMASTERLINK" or "BUSY"
                or "MASTERDOWN" or "NOREPLICAS" => (Failure.Interrupted, "try again when the cluster is Ready"),
            "OOM" when address.IsSource => (Failure.SourceRefused, "free some memory on the source"),
            "OOM" => (Failure.DoesNotFit, "give the cluster more memory or more shards"),
            "NOAUTH" when address.IsSource => (Failure.SourceRefused, CheckLogin),
            "NOPERM" when address.IsSource && error.Contains(" key", StringComparison.Ordinal) =>
                (Failure.SourceRefused, "give spec.follow.user %R~*, and also %R~ for a key with an empty name"),
            "NOPERM" when address.IsSource => (Failure.SourceRefused, "give spec.follow.user that ACL permission"),
            "NOPERM" or "NOAUTH" => (Failure.ServerRefused, "log in as a user with that ACL permission"),
            _ when error.Contains("Bad data format", StringComparison.Ordinal) => (Failure.UnsupportedData,
                "the value is damaged, or needs the kind of server that wrote it: rewrite or delete it at its source"),
            _ => (address.IsSource ? Failure.SourceRefused : Failure.ServerRefused, "see that server's log"),
        };
        return new TransferException(reason, $"{this} refuses {what} ({error}): {remedy}");
    }

    /// <summary>Detaches the raw stream for bulk data. This object must not send commands afterwards.</summary>
    public Stream TakeStream()
    {
        var stream = connection.TakeStream();
        stream.ReadTimeout = stream.WriteTimeout = (int)ReplyTimeout.TotalMilliseconds;
        return stream;
    }

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    public void Dispose() => DisposeAsync().AsTask().Await();

    public override string ToString() => address.Name;

    async Task SelectAsync(CancellationToken token)
    {
        var database = address.Choice.SourceDatabase;
        if (database == 0 || Info["sentinel_masters"] is not null)
        {
            return;
        }

        var reply = (await SendAsync([new("SELECT", database)], ReplyTimeout, token))[0];
        if (reply.ErrorCode == "ERR")
        {
            throw new TransferException(
                Failure.SourceLacksChoice,
                $"database: {database}: {this} has no such database ({reply.ErrorText}): name another one");
        }

        Check("SELECT", reply);
    }
}
