using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Cache;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Events;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Queues;
using Slotwise.Operator.Telemetry;
using Slotwise.Reconcilers.State;

namespace Slotwise.Operator.Hosting;

/// <summary>One resource kind's informers, which always run, and its controller, which runs on the leader.</summary>
sealed record HostedKind(
    string Name, IReadOnlyList<IInformer> Informers, WorkQueue<NamespacedName> Queue,
    Func<CancellationToken, Task> RunAsync)
{
    /// <summary>Cleanup that runs at shutdown, concurrently with the last reconciles.</summary>
    public Func<Task> CleanUpAsync { get; init; } = () => Task.CompletedTask;
}

/// <summary>What the controllers of all kinds share.</summary>
sealed record KindServices(
    OperatorOptions Options, OperatorEnvironment OperatorEnvironment, KubernetesApi Kubernetes,
    RedisConnectionPool Redis, RouteChecks Routes, EventRecorder Events, OperatorTelemetry? Telemetry,
    ILoggerFactory Loggers, TimeProvider Time)
{
    public OwnImage Image { get; } = new(Kubernetes, new(Options.Kubernetes.Namespace, Environment.MachineName), Time);

    public ClusterInformers Clusters => field ??= new(Kubernetes, Options.Namespaces, Time, Random.Shared, Log);

    public JobInformers Jobs =>
        field ??= new(Kubernetes, Options.Namespaces, Time, Random.Shared, Log) { FindImage = Image.TryFind };

    ILogger Log => Loggers.CreateLogger("Slotwise.Informers");
}
