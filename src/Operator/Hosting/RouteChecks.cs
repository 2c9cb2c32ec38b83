using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Periodically probes which gateway route each address reaches, on a new connection and without a password.
/// </summary>
sealed partial class RouteChecks(TimeProvider time) : IRouteChecks, IDisposable
{
    const int MaxAnswerLength = 64;

    static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The grace period for nodes and load balancers to pick up a new Service, and for negative DNS caches to expire.
    /// </summary>
    static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30);

    static readonly TimeSpan IntervalWhileNew = TimeSpan.FromSeconds(0.5);
    static readonly TimeSpan IntervalWhileFailing = TimeSpan.FromSeconds(10);
    static readonly TimeSpan IntervalWhileHealthy = TimeSpan.FromSeconds(30);

    readonly Lock _lock = new();
    readonly Dictionary<NamespacedName, Dictionary<RouteProbe, ProbeLoop>> _clusters = [];

    /// <summary>Called with the cluster's name when the probe result of one of its gateway routes changes.</summary>
    public Action<NamespacedName>? Changed { get; set; }

    public IReadOnlyList<RouteCheck> Track(NamespacedName cluster, IReadOnlyList<RouteProbe> probes)
    {
        lock (_lock)
        {
            _clusters.Remove(cluster, out var before);
            Dictionary<RouteProbe, ProbeLoop> after = [];
            foreach (var probe in probes.Distinct())
            {
                after[probe] = before is not null && before.Remove(probe, out var known)
                    ? known
                    : Start(cluster, probe);
            }

            Stop(before);
            if (after.Count > 0)
            {
                _clusters[cluster] = after;
            }

            return [.. after.Values.Select(loop => loop.Latest)];
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _clusters.Values.ToList().ForEach(Stop);
            _clusters.Clear();
        }
    }

    static void Stop(Dictionary<RouteProbe, ProbeLoop>? probes)
    {
        foreach (var loop in probes?.Values.AsEnumerable() ?? [])
        {
            loop.Cancellation.Cancel();
        }
    }

    ProbeLoop Start(NamespacedName cluster, RouteProbe probe)
    {
        var loop = new ProbeLoop { Latest = new RouteCheck(probe, RouteResult.NotProbedYet) };
        _ = Task.Run(() => RepeatAsync(cluster, loop));
        return loop;
    }

    async Task RepeatAsync(NamespacedName cluster, ProbeLoop loop)
    {
        var token = loop.Cancellation.Token;
        long? failingSince = null;
        while (true)
        {
            var check = await ProbeAsync(loop.Latest.Probe, token);
            if (token.IsCancellationRequested)
            {
                return;
            }

            failingSince = check.Result == RouteResult.Confirmed ? null : failingSince ?? time.GetTimestamp();
            check = check with
            {
                IsPersistent = failingSince is { } since && time.GetElapsedTime(since) >= GracePeriod,
            };
            if (check != loop.Latest)
            {
                loop.Latest = check;
                Changed?.Invoke(cluster);
            }

            var pause = failingSince is null ? IntervalWhileHealthy
                : check.IsPersistent ? IntervalWhileFailing
                : IntervalWhileNew;
            await Task.Delay(pause, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    async Task<RouteCheck> ProbeAsync(RouteProbe probe, CancellationToken token)
    {
        using var timeout = new CancellationTokenSource(ProbeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(probe.Address.Host, probe.Address.Port, either.Token);
            await socket.SendAsync(Encoding.ASCII.GetBytes(GatewaySettings.ProbeRequest), either.Token);
            var (buffer, length) = (new byte[MaxAnswerLength], 0);
            while (length < buffer.Length && !buffer.Contains((byte)'\n') && await socket.ReceiveAsync(buffer.AsMemory(length), either.Token) is > 0 and var count)
            {
                length += count;
            }

            // A load balancer without a healthy target accepts a connection and closes it.
            var answer = GatewayReply().Match(Encoding.ASCII.GetString(buffer, 0, length)).Value;
            return length == 0 ? new(probe, RouteResult.NoReply)
                : answer.StartsWith(probe.Expected, StringComparison.Ordinal) ? new(probe, RouteResult.Confirmed)
                : new(probe, RouteResult.UnexpectedReply, answer);
        }
        catch (Exception error) when (error is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } or ArgumentException)
        {
            return new(probe, RouteResult.UnknownName);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            return new(probe, RouteResult.NoReply);
        }
    }

    [GeneratedRegex(@"^\+slotwise [0-9a-f]+ [0-9a-f]+")]
    private static partial Regex GatewayReply();

    [SuppressMessage("Design", "CA1001", Justification = "a source without a timer or a wait handle holds nothing to dispose")]
    sealed class ProbeLoop
    {
        public required RouteCheck Latest { get; set; }

        public CancellationTokenSource Cancellation { get; } = new();
    }
}
