using System.Diagnostics.CodeAnalysis;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>The state of one client connection, which can be drained or aborted.</summary>
[SuppressMessage("Design", "CA1001", Justification = "it may be aborted after closing, which frees its only timer")]
sealed class ClientConnection(GatewayRoute route)
{
    readonly CancellationTokenSource _drain = new();
    readonly CancellationTokenSource _abort = new();
    volatile bool _isPlain;
    int _isDraining;

    /// <summary>The gateway port that the client connected to and the pod behind it, as configured then.</summary>
    public GatewayRoute Route => route;

    public CancellationToken Draining => _drain.Token;

    public CancellationToken Aborted => _abort.Token;

    public void MarkAsPlaintext() => _isPlain = true;

    /// <summary>Whether reloaded settings would still admit this client, and route it to the same pod.</summary>
    public bool IsAllowedBy(LoadedSettings settings) =>
        settings.RouteAt(route.ListenPort) is { } now && now.Pod == route.Pod && !(_isPlain && settings.RequiresTls);

    /// <summary>Closes the connection between two commands, or at the timeout.</summary>
    public void Drain(TimeSpan timeout)
    {
        if (Interlocked.Exchange(ref _isDraining, 1) == 0)
        {
            _abort.CancelAfter(timeout);
            _ = _drain.CancelAsync();
        }
    }

    /// <summary>Aborts the connection immediately.</summary>
    public void Abort() => _ = _abort.CancelAsync();
}
