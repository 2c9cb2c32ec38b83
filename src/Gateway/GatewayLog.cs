using System.Net;
using Microsoft.Extensions.Logging;

namespace Slotwise.Gateway;

/// <summary>The gateway's log messages. Recurring or client-triggered ones are throttled to one a minute.</summary>
sealed partial class GatewayLog(ILogger logger)
{
    const string ScaleUpAdvice =
        "raise spec.access.gateway.replicas, or the memory limit in spec.access.gateway.resources";

    static readonly TimeSpan ThrottleInterval = TimeSpan.FromMinutes(1);

    readonly ILogger _logger = logger;
    readonly Dictionary<string, long> _loggedAt = [];

    [LoggerMessage(Level = LogLevel.Information, Message = "slotwise {Version} is a gateway with the settings in {Path}")]
    public partial void Starting(string version, string path);

    [LoggerMessage(Level = LogLevel.Information, Message = "Settings {Stamp}: {Settings}")]
    public partial void SettingsRead(string stamp, LoadedSettings settings);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Path} cannot be used, so nothing changes: {Reason}")]
    public partial void SettingsUnusable(string path, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Ready")]
    public partial void Ready();

    [LoggerMessage(Level = LogLevel.Warning, Message = "Closing the connections to pod {Pod} at {Ip}: {Reason}")]
    public partial void ServerLost(string pod, string ip, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Draining {Count} connections")]
    public partial void Draining(int count);

    [LoggerMessage(Level = LogLevel.Information, Message = "Shutdown complete")]
    public partial void Ended();

    [LoggerMessage(Level = LogLevel.Critical, Message = "Exiting after an unexpected error")]
    public partial void Failed(Exception error);

    public void CannotListen(int port, string reason) => Warn(nameof(CannotListen), $"Port {port} accepts no clients: {reason}");

    public void NoServer(string reason) => Warn(nameof(NoServer), $"No server of the cluster was found: {reason}");

    public void Unreachable(string? pod, string reason) =>
        Warn(
            $"{nameof(Unreachable)} {pod}",
            $"Clients of {(pod is null ? "the first connection" : $"pod {pod}")} are rejected: {reason}");

    public void Full(int limit) => Warn(
        nameof(Full), $"Clients are rejected: the gateway is at its limit of {limit} connections: {ScaleUpAdvice}");

    public void TooSlow(int limit) => Warn(
        nameof(TooSlow),
        $"Clients are disconnected: more than {limit} are slow to read their replies: {ScaleUpAdvice}");

    public void HandshakeFailed(EndPoint? client, string reason) => Warn(nameof(HandshakeFailed), $"The TLS handshake with {client} failed: {reason}");

    public void Refused(EndPoint? client, string reason) => Warn(nameof(Refused), $"The client at {client} was refused: {reason}");

    /// <summary>Logs an unexpected exception without its message, which could quote client data.</summary>
    public void Broke(Exception error) => Warn(nameof(Broke), $"A connection ended with {error.GetType().Name} {error.StackTrace}");

    void Warn(string kind, string text)
    {
        lock (_loggedAt)
        {
            if (_loggedAt.TryGetValue(kind, out var then)
                && TimeProvider.System.GetElapsedTime(then) < ThrottleInterval)
            {
                return;
            }

            _loggedAt[kind] = TimeProvider.System.GetTimestamp();
        }

        Warning(text);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Text}")]
    partial void Warning(string text);
}
