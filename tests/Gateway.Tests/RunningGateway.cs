using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Slotwise.Operator.Hosting;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway.Tests;

/// <summary>A gateway in this process, and what it has logged.</summary>
sealed class RunningGateway : ILogger, IAsyncDisposable
{
    readonly MountedSecret _secret = new();
    readonly CancellationTokenSource _ending = new();
    readonly ConcurrentQueue<(LogLevel Level, string Text)> _log = new();
    readonly GatewayServer _server;
    readonly Task _running;

    /// <summary>Has no settings yet.</summary>
    public RunningGateway(GatewayOptions options)
    {
        _server = new GatewayServer(options with { SettingsFile = _secret.SettingsFile }, Health.SetNotReady, new GatewayLog(this));
        _running = Task.Run(() => _server.RunAsync(_ending.Token));
    }

    public static GatewayOptions Quick { get; } = new() { ShutdownDelay = TimeSpan.Zero };

    public OperatorHealth Health { get; } = new();

    public GatewaySettings Settings { get; private set; } = null!;

    public IReadOnlyList<string> Lines => [.. _log.Select(entry => entry.Text)];

    public IReadOnlyList<string> Warnings => [.. _log.Where(entry => entry.Level >= LogLevel.Warning).Select(entry => entry.Text)];

    public int AnyPort => Settings.Routes[0].ListenPort;

    /// <summary>Waits until it is ready.</summary>
    public static async Task<RunningGateway> StartAsync(LoopbackCluster cluster, GatewaySettings? settings = null, GatewayOptions? options = null)
    {
        options ??= Quick;
        var gateway = new RunningGateway(options.Seeds.Count > 0 ? options : options with { Seeds = [cluster[0].Ip] });
        await gateway.ApplyAsync(settings ?? cluster.Settings);
        await Eventually.HoldsAsync(() => gateway.Health.NotReadyReason is null, "the gateway is ready");
        gateway._log.Clear();
        return gateway;
    }

    public int PortOf(LoopbackServer server) => Settings.Routes.First(route => route.Pod == server.Pod).ListenPort;

    public Task WriteAsync(byte[] content) => _secret.WriteAsync(content);

    /// <summary>Waits, as the operator does, until the last route answers with the new stamp.</summary>
    public async Task ApplyAsync(GatewaySettings settings)
    {
        await WriteAsync(settings.ToJson());
        Settings = settings;
        await Eventually.HoldsAsync(AnswersAsync, "the gateway has the new settings");
    }

    public async Task<bool> AnswersAsync() =>
        await Caller.AskRouteAsync(Settings.Routes[^1].ListenPort) == Settings.ProbeReplyOf(Settings.Routes[^1], GatewaySettings.StampOf(Settings.ToJson()));

    /// <summary>As on SIGTERM.</summary>
    public async Task EndAsync()
    {
        await _ending.CancelAsync();
        await _running.WaitAsync(TimeSpan.FromSeconds(60));
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _server.Dispose();
        _ending.Dispose();
        _secret.Dispose();
        Assert.DoesNotContain(Lines, line => line.Contains(LoopbackCluster.Password, StringComparison.Ordinal) || line.Contains("A connection ended with", StringComparison.Ordinal));
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Enqueue((logLevel, formatter(state, exception)));
}
