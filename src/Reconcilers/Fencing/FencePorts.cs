using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>What the watch over fences works with.</summary>
public sealed partial record FencePorts(
    ClusterCaches Caches,
    IKubernetesApi Kubernetes,
    IRedisNodes Redis,
    IPasswordSource Passwords,
    IEventRecorder Events,
    TimeProvider Time,
    ILogger Logger)
{
    internal void Announce(ClusterObservation observation, StepOutcome outcome)
    {
        Log(Logger, outcome.Event is null ? LogLevel.Debug : LogLevel.Information, observation.Key, outcome.Message);
        if (outcome.Event is { } reason)
        {
            var type = outcome.Result == StepResult.Done ? EventType.Normal : EventType.Warning;
            Events.Record(observation.Cluster, type, reason, reason, outcome.Message);
        }
    }

    [LoggerMessage(Message = "{Cluster}: {Change}")]
    static partial void Log(ILogger logger, LogLevel level, NamespacedName cluster, string change);
}
