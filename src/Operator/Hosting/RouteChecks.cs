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

    static readonly TimeSpan AnswersWithin = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The grace period for nodes and load balancers to pick up a new Service, and for negative DNS caches to expire.
    /// </summary>
    static readonly TimeSpan WorksWithin = TimeSpan.FromSeconds(30);

    static readonly TimeSpan WhileNew = TimeSpan.FromSeconds(0.5);
    static readonly TimeSpan WhileWrong = TimeSpan.FromSeconds(10);
    static readonly TimeSpan WhileRight = TimeSpan.FromSeconds(30);

    readonly Lock _lock = new();
    readonly Dictionary<NamespacedName, Dictionary<RouteQuestion, Followed>> _clusters = [];

    /// <summary>Called with the cluster whenever a probe's result changes.</summary>
    public Action<NamespacedName>? Changed { get; set; }

    public IReadOnlyList<RouteCheck> Follow(NamespacedName cluster, IReadOnlyList<RouteQuestion> questions)
    {
        lock (_lock)
        {
            _clusters.Remove(cluster, out var before);
            Dictionary<RouteQuestion, Followed> after = [];
            foreach (var question in questions.Distinct())
            {
                after[question] = before is not null && before.Remove(question, out var known) ? known : Start(cluster, question);
            }

            Stop(before);
            if (after.Count > 0)
            {
                _clusters[cluster] = after;
            }

            return [.. after.Values.Select(followed => followed.Latest)];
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

    static void Stop(Dictionary<RouteQuestion, Followed>? questions)
    {
        foreach (var followed in questions?.Values.AsEnumerable() ?? [])
        {
            followed.End.Cancel();
        }
    }

    Followed Start(NamespacedName cluster, RouteQuestion question)
    {
        var followed = new Followed { Latest = new RouteCheck(question, RouteResult.NotAskedYet) };
        _ = Task.Run(() => RepeatAsync(cluster, followed));
        return followed;
    }

    async Task RepeatAsync(NamespacedName cluster, Followed followed)
    {
        var end = followed.End.Token;
        long? wrongSince = null;
        while (true)
        {
            var check = await AskAsync(followed.Latest.Question, end);
            if (end.IsCancellationRequested)
            {
                return;
            }

            wrongSince = check.Result == RouteResult.Confirmed ? null : wrongSince ?? time.GetTimestamp();
            check = check with { IsLasting = wrongSince is { } since && time.GetElapsedTime(since) >= WorksWithin };
            if (check != followed.Latest)
            {
                followed.Latest = check;
                Changed?.Invoke(cluster);
            }

            var pause = wrongSince is null ? WhileRight : check.IsLasting ? WhileWrong : WhileNew;
            await Task.Delay(pause, time, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    async Task<RouteCheck> AskAsync(RouteQuestion question, CancellationToken end)
    {
        using var late = new CancellationTokenSource(AnswersWithin, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, end);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(question.Address.Host, question.Address.Port, either.Token);
            await socket.SendAsync(Encoding.ASCII.GetBytes(GatewaySettings.Question), either.Token);
            var (buffer, length) = (new byte[MaxAnswerLength], 0);
            while (length < buffer.Length && !buffer.Contains((byte)'\n') && await socket.ReceiveAsync(buffer.AsMemory(length), either.Token) is > 0 and var count)
            {
                length += count;
            }

            // A load balancer without a healthy target accepts a connection and closes it.
            var answer = OfGateway().Match(Encoding.ASCII.GetString(buffer, 0, length)).Value;
            return length == 0 ? new(question, RouteResult.NoAnswer)
                : answer.StartsWith(question.Expected, StringComparison.Ordinal) ? new(question, RouteResult.Confirmed)
                : new(question, RouteResult.OtherAnswer, answer);
        }
        catch (Exception error) when (error is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } or ArgumentException)
        {
            return new(question, RouteResult.UnknownName);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            return new(question, RouteResult.NoAnswer);
        }
    }

    [GeneratedRegex(@"^\+slotwise [0-9a-f]+ [0-9a-f]+")]
    private static partial Regex OfGateway();

    [SuppressMessage("Design", "CA1001", Justification = "a source without a timer or a wait handle holds nothing to dispose")]
    sealed class Followed
    {
        public required RouteCheck Latest { get; set; }

        public CancellationTokenSource End { get; } = new();
    }
}
