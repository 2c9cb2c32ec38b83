using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Slotwise.Gateway;

/// <summary>
/// Opens connections for clients to one IP, and verifies that they reach the expected pod. It keeps a connection of its
/// own, on which the server accepted the password and named its pod. If that was open before a client's connection and
/// still responds afterwards, both reach the same process.
/// </summary>
sealed class ServerVerifier : IAsyncDisposable
{
    /// <summary>
    /// How long the gateway remembers which of its client certificates a Redis server accepted. Servers change what
    /// they accept without notice, and a TLS 1.3 handshake does not reveal a rejection.
    /// </summary>
    static readonly TimeSpan IdentityTtl = TimeSpan.FromSeconds(5);

    readonly string _pod;
    readonly string _ip;
    readonly SettingsFile _settings;
    readonly ServerFinder _finder;
    readonly SharedCall<Answer> _check;
    readonly SharedCall<Accepted> _tryIdentities;
    volatile Proof? _proof;
    volatile Accepted? _accepted;

    public ServerVerifier(string pod, string ip, SettingsFile settings, ServerFinder finder)
    {
        _pod = pod;
        _ip = ip;
        _settings = settings;
        _finder = finder;
        _check = new SharedCall<Answer>(PingOrProveAsync);
        _tryIdentities = new SharedCall<Accepted>(TryIdentitiesAsync);
    }

    /// <summary>Checks, over the gateway's own connection, that the pod's Redis server responds.</summary>
    /// <exception cref="RedisException">The server did not respond.</exception>
    public Task CheckAsync() => _check.NextAsync();

    /// <summary>Opens a verified connection on which nothing has been sent.</summary>
    /// <param name="member">The node ID that the server must have, and be serving with; null for any.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RedisException">The pod's server is not at this address.</exception>
    public async Task<Stream> ConnectAsync(NodeId? member, CancellationToken cancellationToken)
    {
        var before = _proof ?? (await _check.NextAsync().WaitAsync(cancellationToken)).Proof;
        for (var attempt = 0; attempt < 2; attempt++)
        {
            var settings = _settings.Current;
            var stream = await DialAsync(settings, cancellationToken);
            try
            {
                var (after, serves) = await _check.NextAsync().WaitAsync(cancellationToken);
                if (member is not null && !(serves && after.NodeId == member))
                {
                    throw Failure("the server is loading its data, or has not joined");
                }

                if (ReferenceEquals(after, before) && after.Connection.Endpoint.Port == settings.ServerPort)
                {
                    return stream;
                }

                before = after;
            }
            catch
            {
                await stream.DisposeAsync();
                throw;
            }

            await stream.DisposeAsync();
        }

        throw Failure("the server keeps closing the gateway's connection");
    }

    public async ValueTask DisposeAsync()
    {
        await _check.IdleAsync();
        await DropProofAsync();
    }

    async Task<Stream> DialAsync(LoadedSettings settings, CancellationToken cancellationToken)
    {
        var accepted = settings.Tls is null ? null : FindAccepted() ?? await _tryIdentities.NextAsync().WaitAsync(cancellationToken);
        Stream? stream = null;
        try
        {
            stream = new NetworkStream(await TcpSockets.ConnectAsync(_ip, settings.ServerPort, ServerLogin.Timeouts.ConnectTimeout, cancellationToken), ownsSocket: true);
            if (settings.Tls is { } tls)
            {
                var encrypted = new SslStream(stream);
                stream = encrypted;
                await encrypted.AuthenticateAsClientAsync(tls.ForServer(settings.HostOf(_pod), accepted!.Identity), cancellationToken);
            }

            return stream;
        }
        catch (Exception error)
        {
            stream?.Dispose();
            if (error is SocketException or IOException or AuthenticationException or FormatException)
            {
                throw Failure($"cannot connect: {error.GetBaseException().Message}");
            }

            throw;
        }
    }

    async Task<Answer> PingOrProveAsync()
    {
        if (_proof is { } proof && proof.Connection.Endpoint.Port == _settings.Current.ServerPort)
        {
            try
            {
                await proof.Connection.ExecuteAsync(ServerCommands.Ping);
                return new Answer(proof, Serves: true);
            }
            catch (RedisServerException)
            {
                // Even an error such as LOADING or BUSY on this old connection proves that the server has not
                // restarted.
                return new Answer(proof, Serves: false);
            }
            catch (RedisConnectionException error) when (error is not RedisTimeoutException)
            {
                // The server has exited, or has only closed the connection, as it does when its users change.
            }
        }

        await DropProofAsync();
        var connection = await LogInAsync();
        try
        {
            var myself = (await _finder.QueryAsync(connection)).Myself!;
            var found = _settings.Current.PodOf(myself);
            _proof = proof = found == _pod
                ? new Proof(connection, myself.Id)
                : throw Failure($"the server there is {found}");
            return new Answer(proof, Serves: true);
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    async Task<Accepted> TryIdentitiesAsync()
    {
        try
        {
            if (FindAccepted() is null)
            {
                await (await LogInAsync()).DisposeAsync();
            }
        }
        catch (RedisAuthenticationException) when (_accepted is not null)
        {
            // The servers have a newer password than the gateway. Keep the certificate that was last accepted.
        }

        return _accepted!;
    }

    Accepted? FindAccepted() =>
        _accepted is { } accepted
            && accepted.Tls == _settings.Current.Tls
            && TimeProvider.System.GetElapsedTime(accepted.At) < IdentityTtl
                ? accepted
                : null;

    async Task<RedisConnection> LogInAsync()
    {
        var settings = _settings.Current;
        var login = await ServerLogin.OpenAsync(settings, _pod, _ip, CancellationToken.None);
        _accepted = new Accepted(settings.Tls, login.Identity, TimeProvider.System.GetTimestamp());
        return login.Connection;
    }

    ValueTask DropProofAsync() => Interlocked.Exchange(ref _proof, null)?.Connection.DisposeAsync() ?? ValueTask.CompletedTask;

    RedisConnectionException Failure(string reason) => new(new RedisEndpoint(_ip, _settings.Current.ServerPort), reason);

    sealed record Proof(RedisConnection Connection, NodeId NodeId);

    sealed record Answer(Proof Proof, bool Serves);

    sealed record Accepted(LoadedTls? Tls, LoadedTls.Identity? Identity, long At);
}
