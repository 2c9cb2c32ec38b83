using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Kubernetes.Events;
using Slotwise.Kubernetes.LeaderElection;
using Slotwise.Kubernetes.Models;
using Slotwise.Operator.Telemetry;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.State;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// What runs in the operator: the informers, also on a standby; the controllers, once their copies are complete and, if asked for, the lease is held;
/// and the writer of events.
/// </summary>
sealed partial class OperatorLoops(
    OperatorOptions options, KubernetesApi kubernetes, KubernetesApi elections, OperatorHealth health, OperatorTelemetry? telemetry, ILoggerFactory loggers, TimeProvider time)
{
    const string LeaseName = "slotwise";

    /// <summary>How long passes in flight may take to end, the return of the lease included; Kubernetes kills after 30 s.</summary>
    static readonly TimeSpan EndsWithin = TimeSpan.FromSeconds(25);

    /// <summary>A pass that did not even end when it was cancelled.</summary>
    static readonly TimeSpan Stuck = RedisClusterController.Options.PassTimeout!.Value * 2;

    static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(30);

    /// <summary>Tells this process from all others, also from an earlier one of the same pod.</summary>
    readonly string _identity = $"{Environment.MachineName}_{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

    readonly ILogger _logger = loggers.CreateLogger("Slotwise.Operator");

    /// <summary>
    /// Only the first kind decides about readiness. After an upgrade of the image alone, a newer kind lacks its CRD or
    /// its rights. Its controller then waits for its caches, and all others work.
    /// </summary>
    public static readonly IReadOnlyList<Func<KindServices, HostedKind>> AllKinds =
        [RedisClusterHosting.Host, RedisBackupHosting.Host, RedisRestoreHosting.Host];

    public IReadOnlyList<Func<KindServices, HostedKind>> Kinds { get; init; } = AllKinds;

    /// <summary>Runs until cancelled, then lets passes in flight end and gives the lease back.</summary>
    /// <exception cref="LeadershipLostException">Somebody else leads.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var place = await WaitForApiAsync(cancellationToken);
        var events = new EventRecorder(kubernetes, "slotwise", _identity, time, loggers.CreateLogger<EventRecorder>());
        await using var redis = new RedisConnectionPool(new() { Name = WriteBar.OperatorName, IsSpared = true });
        using var routes = new RouteChecks(time);
        var services = new KindServices(options, place, kubernetes, redis, routes, events, telemetry, loggers, time);
        var kinds = Kinds.Select(host => host(services)).ToList();
        health.Running(kinds[0].Informers, () => FindFault(kinds.Max(kind => kind.Queue.LongestRunning)));
        var running = new ControllerHost(
            [.. kinds.SelectMany(kind => kind.Informers)], leading => LeadAsync(kinds, leading), BuildElector())
            .RunAsync(cancellationToken);
        using var recording = new CancellationTokenSource();
        var recorder = events.RunAsync(recording.Token);
        var isDeposed = false;
        try
        {
            await await Task.WhenAny(running, recorder).WaitAsync(cancellationToken);

            // A standby has nothing to finish and may end before this wait notices that it was asked to.
            if (!cancellationToken.IsCancellationRequested)
            {
                throw new InvalidOperationException("a loop ended though nobody asked it to");
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await EndAsync(Task.WhenAll([running, .. kinds.Select(kind => kind.EndAsync())]));
        }
        catch (LeadershipLostException)
        {
            // Somebody else leads, or is about to: whatever is still under way here has to end with the process, at once.
            isDeposed = true;
            throw;
        }
        finally
        {
            // After the last passes, which still have something to tell.
            await recording.CancelAsync();
            await (isDeposed ? Task.CompletedTask : recorder);
        }
    }

    async Task LeadAsync(List<HostedKind> kinds, CancellationToken cancellationToken)
    {
        telemetry?.Queue = kinds[0].Queue;
        using var reports = time.CreateTimer(_ => ReportMissing(kinds.Skip(1)), null, 2 * FirstRetry, LongestRetry);
        await foreach (var ended in Task.WhenEach(kinds.Select(kind => kind.RunAsync(cancellationToken))))
        {
            await ended;
        }
    }

    void ReportMissing(IEnumerable<HostedKind> kinds)
    {
        foreach (var kind in kinds)
        {
            if (kind.Informers.FirstOrDefault(one => one is { HasSynced: false, Trouble: not null }) is { } behind)
            {
                LogMissing(_logger, kind.Name, behind.Name, behind.Trouble!);
            }
        }
    }

    LeaderElector? BuildElector() => options.LeaderElect
        ? new LeaderElector(elections, new NamespacedName(options.LeaderElectionNamespace, LeaseName), _identity, time, Random.Shared, loggers.CreateLogger<LeaderElector>())
        : null;

    async Task EndAsync(Task running)
    {
        try
        {
            await running.WaitAsync(EndsWithin, time);
        }
        catch (TimeoutException)
        {
            // Every step can be abandoned at any instant; whoever comes next looks at what is there.
            LogAbandoned(_logger, EndsWithin.TotalSeconds);
        }
    }

    static string? FindFault(TimeSpan longest) =>
        longest > Stuck ? $"a reconcile has been running for {(int)longest.TotalSeconds} s" : null;

    /// <summary>An operator that is installed a moment before its CRD waits for it, instead of ending again and again.</summary>
    async Task<OperatorPlace> WaitForApiAsync(CancellationToken cancellationToken)
    {
        var ns = options.Namespaces.Count == 0 ? null : options.Namespaces[0];
        for (var pause = FirstRetry; ; pause = pause * 2 < LongestRetry ? pause * 2 : LongestRetry)
        {
            try
            {
                await kubernetes.ListAsync<RedisCluster>(ns, new ListOptions { Limit = 1 }, cancellationToken);
                var isOpenShift = await kubernetes.HasGroupAsync("security.openshift.io", cancellationToken);
                var isInPod = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is { Length: > 0 };
                return new OperatorPlace(options.Kubernetes.Namespace, isOpenShift)
                {
                    Pod = isInPod ? await FindOwnPodAsync(cancellationToken) : null,
                };
            }
            catch (KubernetesApiException error) when (ErrorText.IsKindUnknown(error))
            {
                health.WaitingFor(ErrorText.NotInstalled);
                LogWaiting(_logger, ErrorText.NotInstalled, pause.TotalSeconds);
            }
            catch (Exception error) when (error is KubernetesUnreachableException or KubernetesApiException { Code: >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests })
            {
                health.WaitingFor(error.Message);
                LogWaiting(_logger, error.Message, pause.TotalSeconds);
            }

            await Task.Delay(pause, time, cancellationToken);
        }
    }

    async Task<V1Pod?> FindOwnPodAsync(CancellationToken token)
    {
        try
        {
            return await kubernetes.GetAsync<V1Pod>(options.Kubernetes.Namespace, Environment.MachineName, token);
        }
        catch (KubernetesApiException error) when (error.IsNotFound || error.IsForbidden)
        {
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "No {Kind} is looked after, as {Objects} cannot be listed "
        + "({Trouble}): install the CRDs and roles of this release, by helm upgrade or kubectl apply -k config")]
    static partial void LogMissing(ILogger logger, string kind, string objects, string trouble);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Reason}; looking again in {Seconds} s")]
    static partial void LogWaiting(ILogger logger, string reason, double seconds);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Reconciles did not end within {Seconds} s and are abandoned")]
    static partial void LogAbandoned(ILogger logger, double seconds);
}
