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
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// What runs in the operator: the informers, also on a standby; the controller, once their copies are complete and, if asked for, the lease is held;
/// and the writer of events.
/// </summary>
sealed partial class OperatorLoops(
    OperatorOptions options, KubernetesClient kubernetes, KubernetesClient elections, OperatorHealth health, OperatorTelemetry? telemetry, ILoggerFactory loggers, TimeProvider time)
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

    /// <summary>Runs until cancelled, then lets passes in flight end and gives the lease back.</summary>
    /// <exception cref="LeadershipLostException">Somebody else leads.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var place = await WaitForApiAsync(cancellationToken);
        var informers = new ClusterInformers(kubernetes, options.Namespaces, time, Random.Shared, loggers.CreateLogger("Slotwise.Informers"));
        var events = new EventRecorder(kubernetes, "slotwise", _identity, time, loggers.CreateLogger<EventRecorder>());
        await using var redis = new RedisConnectionPool();
        using var routes = new RouteChecks(time);
        var image = new OwnImage(kubernetes, new NamespacedName(options.Kubernetes.Namespace, Environment.MachineName), time);
        var reconciler = new RedisClusterController(
            informers.Caches,
            new ClusterObserver(informers.Caches, redis, time)
            {
                Gateways = new GatewayObserver(informers.Caches, routes, image.TryFind),
                Place = place,
            },
            kubernetes,
            redis,
            new RandomPasswordSource(),
            events,
            time,
            loggers.CreateLogger<RedisClusterController>())
        {
            Figures = telemetry?.Clusters,
        };
        using var controller = new Controller<RedisCluster>(
            reconciler,
            RedisClusterController.Options,
            time,
            loggers.CreateLogger<Controller<RedisCluster>>());
        informers.Attach(controller);
        routes.Changed = image.Changed = cluster => controller.Queue.Add(cluster);

        // A kubelet tells a second later that a process ended, and clients wait for a new master.
        redis.OnLost = uid =>
        {
            if (informers.Caches.FindClusterOf(uid) is { } cluster)
            {
                controller.Queue.Add(cluster);
            }
        };
        health.Running(informers.All, () => FindFault(controller));

        var running = new ControllerHost(informers.All, leading => LeadAsync(controller, leading), BuildElector()).RunAsync(cancellationToken);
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
            var dismissing = reconciler.DismissServersAsync(options.Kubernetes.Namespace, CancellationToken.None);
            await EndAsync(Task.WhenAll(running, dismissing));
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

    Task LeadAsync(Controller<RedisCluster> controller, CancellationToken cancellationToken)
    {
        telemetry?.Queue = controller.Queue;
        return controller.RunAsync(cancellationToken);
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

    static string? FindFault(Controller<RedisCluster> controller) => controller.Queue.LongestRunning is var longest && longest > Stuck
        ? $"a pass has been running for {(int)longest.TotalSeconds} s"
        : null;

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
                return new OperatorPlace(options.Kubernetes.Namespace, isOpenShift);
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

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Reason}; looking again in {Seconds} s")]
    static partial void LogWaiting(ILogger logger, string reason, double seconds);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Passes did not end within {Seconds} s and are abandoned")]
    static partial void LogAbandoned(ILogger logger, double seconds);
}
