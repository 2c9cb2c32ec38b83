using System.Net.Sockets;
using Slotwise.Redis.Relays;

namespace Slotwise.Gateway;

/// <summary>The gateway. It reloads its settings, and proxies each client to the server of its route.</summary>
sealed class GatewayServer : IDisposable
{
    /// <summary>The same error that Redis sends, so that clients recognize it.</summary>
    const string MaxClientsError = "-ERR max number of clients reached\r\n";

    static readonly TimeSpan DrainInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>How long shutdown is delayed if no server is reachable, as when the cluster is deleted.</summary>
    static readonly TimeSpan DelayWithoutServers = TimeSpan.FromSeconds(3);
    static readonly TimeSpan UnreadyFor = TimeSpan.FromSeconds(3);

    readonly GatewayOptions _options;
    readonly Action<string?> _setUnready;
    readonly GatewayLog _log;
    readonly CancellationTokenSource _stopped = new();
    readonly SettingsFile _settings;
    readonly ServerFinder _finder;
    readonly ServerDialer _dialer;
    readonly AddressBook _addresses;
    readonly ConnectionClassifier _classifier;
    readonly ClientList _clients;
    readonly Listeners _listeners;

    /// <param name="setUnready">Receives why the gateway is not ready, and null once it is.</param>
    public GatewayServer(GatewayOptions options, Action<string?> setUnready, GatewayLog log)
    {
        _options = options;
        _setUnready = setUnready;
        _log = log;
        _settings = new SettingsFile(options.SettingsFile, log);
        _finder = new ServerFinder(_settings, options.Seeds, log, _stopped.Token);
        _dialer = new ServerDialer(_settings, _finder, log, _stopped.Token);
        _addresses = new AddressBook(_settings, _finder);
        _clients = new ClientList(options, _settings);
        _classifier = new ConnectionClassifier(options, _settings, new SlowClients(_clients, log), log);
        _listeners = new Listeners(Accept, log);
    }

    /// <summary>Serves until shutdown is requested, and then drains the clients.</summary>
    public async Task RunAsync(CancellationToken shutdown)
    {
        _setUnready($"{_options.SettingsFile} has not been read");
        while (!_settings.Reload())
        {
            await Task.Delay(SettingsFile.Interval, shutdown);
        }

        var finding = _finder.RunAsync();
        await WatchSettingsAsync(finding, shutdown);
        _listeners.Dispose();
        await DrainAsync();
        await _stopped.CancelAsync();
        await finding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _listeners.Dispose();
        _stopped.Cancel();
    }

    async Task WatchSettingsAsync(Task finding, CancellationToken shutdown)
    {
        var areOpen = false;
        var isReady = false;
        Task? shutdownDelay = null;
        Task? withoutServers = null;
        while (shutdownDelay is not { IsCompleted: true } && withoutServers is not { IsCompleted: true })
        {
            if (_settings.Reload() || !areOpen)
            {
                areOpen = _listeners.Open(_settings.Current.ListenPorts);
                foreach (var client in _clients.ToArray().Where(client => !client.IsAllowedBy(_settings.Current)))
                {
                    client.Drain(_options.DrainTimeout);
                }
            }

            if (shutdown.IsCancellationRequested)
            {
                shutdownDelay ??= DelayShutdownAsync();
                withoutServers = _finder.IsCutOff
                    ? withoutServers ?? Task.Delay(DelayWithoutServers, CancellationToken.None)
                    : null;
            }
            else if (!isReady)
            {
                isReady = ReportReadiness(areOpen);
            }

            // Wait for the next reload. Server discovery ends only by throwing, which terminates the gateway.
            await await Task.WhenAny(finding, Task.Delay(SettingsFile.Interval, CancellationToken.None));
        }
    }

    /// <summary>
    /// Waits out the shutdown delay, staying ready until its last seconds. A node without another gateway pod forwards
    /// connections to a terminating one only while that is ready.
    /// </summary>
    async Task DelayShutdownAsync()
    {
        var unready = _options.ShutdownDelay < UnreadyFor ? _options.ShutdownDelay : UnreadyFor;
        await Task.Delay(_options.ShutdownDelay - unready);
        _setUnready("shutting down");
        await Task.Delay(unready);
    }

    bool ReportReadiness(bool areOpen)
    {
        if (!areOpen || !_finder.HasReachedServer)
        {
            _setUnready(areOpen ? "no server of the cluster has answered yet" : "the port of a route cannot be opened");
            return false;
        }

        _setUnready(null);
        _log.Ready();
        return true;
    }

    async Task DrainAsync()
    {
        var count = _clients.ToArray().Length;
        _log.Draining(count);
        while (_clients.ToArray() is { Length: > 0 } clients)
        {
            Array.ForEach(clients, client => client.Drain(_options.DrainTimeout));
            await Task.Delay(DrainInterval);
        }
    }

    void Accept(Socket socket, int port)
    {
        if (_settings.Current.RouteAt(port) is not { } route)
        {
            socket.Dispose();
            return;
        }

        var client = _clients.Add(route);
        _ = Task.Run(() => ServeAsync(socket, client));
    }

    async Task ServeAsync(Socket socket, ClientConnection client)
    {
        try
        {
            TcpSockets.Tune(socket);
            await using var network = new NetworkStream(socket);
            await using var commands = await _classifier.ReceiveAsync(network, client);
            if (commands is null || !client.IsAllowedBy(_settings.Current))
            {
                return;
            }

            if (_clients.TryAdmit(client))
            {
                await RelayAsync(commands, client);
                await commands.CloseAsync("", client.Aborted);
            }
            else
            {
                _log.Full(_clients.Limit);
                await commands.CloseAsync(MaxClientsError, client.Aborted);
            }
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            // One side has disconnected or timed out.
        }
#pragma warning disable CA1031 // One failed connection must not affect the others.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _log.Broke(error);
        }
        finally
        {
            socket.Dispose();
            _clients.Remove(client);
        }
    }

    async Task RelayAsync(Stream commands, ClientConnection client)
    {
        if (await _dialer.ConnectAsync(client.Route.Pod, client.Aborted) is not var (link, server))
        {
            return;
        }

        link.Add(client);
        try
        {
            var relay = new Relay(commands, server, _addresses);
            var running = relay.RunAsync(client.Draining, client.Aborted);
            await running.WaitAsync(_options.LoginTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompleted && !relay.HasExecutedRequest && _settings.Current.RequiresLogin)
            {
                client.Abort();
            }

            await running;
        }
        finally
        {
            link.Remove(client);
            await server.DisposeAsync();
        }
    }
}
