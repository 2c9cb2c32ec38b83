using System.Net;
using System.Net.Sockets;
using Polly;
using Polly.Retry;

namespace Slotwise.Data.Replays;

/// <summary>Tries the replay hosts in turn, because a server may be too old for a file or lack a module.</summary>
static class ReplayHosts
{
    public static readonly TimeSpan ReplayTimeout = TimeSpan.FromHours(6);

    const int MaxPortAttempts = 3;

    /// <summary>Retries with new ports, as a port that was free here may be taken where the server starts.</summary>
    static readonly ResiliencePipeline PortRetry = new ResiliencePipelineBuilder()
        .AddRetry(new RetryStrategyOptions
        {
            ShouldHandle = new PredicateBuilder().Handle<IOException>(error => error.Message == ReplayLog.PortTaken),
            MaxRetryAttempts = MaxPortAttempts - 1,
            Delay = TimeSpan.Zero,
        })
        .Build();

    /// <param name="name">What is replayed, for the error message.</param>
    /// <param name="remedy">An alternative remedy, for the error message.</param>
    public static T TryEach<THost, T>(
        IEnumerable<THost> hosts,
        string name,
        string remedy,
        Func<THost, CancellationToken, T> run,
        CancellationToken token)
        where THost : IReplayHost
    {
        var failures = new List<string>();
        foreach (var host in hosts)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
            limit.CancelAfter(ReplayTimeout);
            try
            {
                return PortRetry.Execute(() => run(host, limit.Token));
            }
            catch (OperationCanceledException) when (limit.IsCancellationRequested && !token.IsCancellationRequested)
            {
                failures.Add($"{host.Name} (it has not finished within {ReplayTimeout.TotalHours} hours)");
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException
                or TransferException { Reason: Failure.UnsupportedData })
            {
                token.ThrowIfCancellationRequested();
                failures.Add($"{host.Name} ({error.Message})");
            }
        }

        throw new TransferException(
            Failure.ReplayFailed,
            $"{name} cannot be replayed by {string.Join(", nor by ", failures)}. Remove that cause, or {remedy}");
    }

    /// <summary>
    /// Runs a server, and again with an unprotected cluster bus if it refuses to start without TLS, as Redis 8.12 does.
    /// Older servers refuse that directive. The bus is bound to loopback.
    /// </summary>
    /// <param name="run">Runs the server with these additional settings.</param>
    public static T RunWithPlainBus<T>(Func<string, T> run)
    {
        try
        {
            return run("");
        }
        catch (IOException error) when (error.Message == ReplayLog.BusProtected)
        {
            return run("cluster-bus-port-protected-mode no\n");
        }
    }

    public static int FindFreePort()
    {
        using var free = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        free.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)free.LocalEndPoint!).Port;
    }
}
