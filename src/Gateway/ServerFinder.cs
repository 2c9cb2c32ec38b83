using System.Net;
using System.Net.Sockets;

namespace Slotwise.Gateway;

/// <summary>Keeps the server map current by polling known servers, and resolving Services for missing ones.</summary>
sealed class ServerFinder
{
    /// <summary>The most Redis servers that one attempt to discover pod addresses asks for CLUSTER NODES.</summary>
    const int MaxServersPerRound = 4;

    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);
    static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(1);
    static readonly TimeSpan RefreshPause = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(2);
    static readonly TimeSpan DnsTimeout = TimeSpan.FromSeconds(6);

    readonly SettingsFile _settings;
    readonly IReadOnlyList<string> _seeds;
    readonly GatewayLog _log;
    readonly CancellationToken _stopping;
    readonly SharedCall<bool> _round;
    readonly Lock _lock = new();
    volatile ServerMap _map = ServerMap.Empty;
    volatile bool _switchesServer;
    volatile bool _missesServer;
    volatile bool _isCutOff = true;
    RedisConnection? _source;

    public ServerFinder(SettingsFile settings, IReadOnlyList<string> seeds, GatewayLog log, CancellationToken stopping)
    {
        _settings = settings;
        _seeds = seeds;
        _log = log;
        _stopping = stopping;
        _round = new SharedCall<bool>(QueryKnownAsync, RefreshPause);
    }

    public ServerMap Map => _map;

    public bool HasReachedServer => _map != ServerMap.Empty;

    /// <summary>Whether the gateway reached none of the cluster's servers in its last poll.</summary>
    public bool IsCutOff => _isCutOff;

    /// <summary>Runs until the gateway stops.</summary>
    public async Task RunAsync()
    {
        try
        {
            await await Task.WhenAny(PollAsync(), SearchAsync());
        }
        finally
        {
            await DropSourceAsync();
        }
    }

    /// <summary>Looks up the pods' IPs again, as one seems stale. Returns soon, even if no server responds.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        _switchesServer = _missesServer = true;
        await ((Task)_round.NextAsync()).WaitAsync(RefreshTimeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Sends CLUSTER NODES, and merges the reply into the gateway's map of pods and IPs.</summary>
    public async Task<ClusterNodesTable> QueryAsync(RedisConnection connection)
    {
        var table = await connection.ExecuteAsync(ClusterCommands.Nodes, _stopping);
        var settings = _settings.Current;
        if (table.Myself is null || settings.PodOf(table.Myself) is null)
        {
            throw new RedisConnectionException(connection.Endpoint, "the server is not a pod of this cluster");
        }

        lock (_lock)
        {
            _map = _map.With(table, settings);
        }

        return table;
    }

    async Task PollAsync()
    {
        while (true)
        {
            await Task.Delay(PollInterval, _stopping);
            await _round.NextAsync();
        }
    }

    /// <summary>
    /// Polls one known server. Switches to another once it reports a failing peer, because the polled server may be the
    /// partitioned one itself.
    /// </summary>
    async Task<bool> QueryKnownAsync()
    {
        var stays = !_switchesServer && _source?.Endpoint.Port == _settings.Current.ServerPort;
        _switchesServer = false;
        if (stays && await QuerySourceAsync())
        {
            return true;
        }

        foreach (var location in _map.Locations.Shuffle().OrderBy(location => location.Member is null)
            .Take(MaxServersPerRound))
        {
            await DropSourceAsync();
            try
            {
                _source =
                    (await ServerLogin.OpenAsync(_settings.Current, location.Pod, location.Ip, _stopping)).Connection;
            }
            catch (RedisException)
            {
                continue;
            }

            if (await QuerySourceAsync())
            {
                return true;
            }
        }

        _isCutOff = true;
        return false;
    }

    async Task<bool> QuerySourceAsync()
    {
        try
        {
            if (_source is null || await QueryAsync(_source) is var table && !ServerMap.HasJoined(table))
            {
                return false;
            }

            _isCutOff = false;
            if (table.Nodes.Any(node => !node.IsLinkUp || node.HasFailed || node.IsPossiblyFailing))
            {
                await DropSourceAsync();
            }

            return true;
        }
        catch (RedisException)
        {
            return false;
        }
    }

    ValueTask DropSourceAsync() => Interlocked.Exchange(ref _source, null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>
    /// Finds servers through DNS. Gossip misses servers that have not joined, and all of them if they restart at once.
    /// </summary>
    async Task SearchAsync()
    {
        while (true)
        {
            var settings = _settings.Current;
            if (_isCutOff || _missesServer || settings.Pods.Any(pod => _map.Find(pod) is null))
            {
                _missesServer = false;
                var errors = await Task.WhenAll((_seeds.Count > 0 ? _seeds : settings.Services).Select(SearchAtAsync));
                if (_isCutOff && errors.All(problem => problem is not null))
                {
                    _log.NoServer(string.Join("; ", errors));
                }
            }

            await Task.Delay(_isCutOff ? SearchInterval : PollInterval, _stopping);
        }
    }

    /// <summary>Resolves a DNS name, and queries some of its addresses at which no server is known.</summary>
    /// <returns>An error if the lookup or all queries failed; otherwise null.</returns>
    async Task<string?> SearchAtAsync(string name)
    {
        IPAddress[] addresses;
        try
        {
            addresses = await Dns.GetHostAddressesAsync(name, _stopping).WaitAsync(DnsTimeout, _stopping);
        }
        catch (Exception error) when (error is SocketException or TimeoutException or ArgumentException)
        {
            return $"{name}: {error.Message}";
        }

        var unknown = addresses.Select(address => address.ToString()).Where(ip => _isCutOff || !_map.HasServerAt(ip));
        var errors = await Task.WhenAll(unknown.Shuffle().Take(MaxServersPerRound).Select(QueryUnknownAsync));
        return errors.Contains(null) ? null : errors.FirstOrDefault();
    }

    async Task<string?> QueryUnknownAsync(string ip)
    {
        try
        {
            var settings = _settings.Current;
            await using var connection = (await ServerLogin.OpenAsync(settings, settings.FirstPod, ip, _stopping)).Connection;
            if (ServerMap.HasJoined(await QueryAsync(connection)))
            {
                _isCutOff = false;
            }

            return null;
        }
        catch (RedisException error)
        {
            return error.Message;
        }
    }
}
