using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>Logs the outcome of a fence action, and records it as a Kubernetes event.</summary>
static partial class FenceLog
{
    public static void Report(
        this FenceDependencies services, ClusterObservation observation, FenceAction action, StepOutcome outcome)
    {
        var level = outcome.Result == StepResult.Failed ? LogLevel.Warning
            : outcome.Event is null ? LogLevel.Debug
            : LogLevel.Information;
        using var scope = services.Logger.BeginStepScope(
            observation.Key, new(NameOf(action.Change), action.Server.Pod));
        Log(services.Logger, level, observation.Key, outcome.Message);
        if (outcome.Event is { } reason)
        {
            var type = outcome.Result == StepResult.Done ? EventType.Normal : EventType.Warning;
            services.Events.Record(observation.Cluster, type, reason, reason, outcome.Message);
        }
    }

    static string NameOf(FenceChange change) => change switch
    {
        FenceChange.Raise => "raise-fence",
        FenceChange.Record => "record-fence",
        FenceChange.Lift => "lift-fence",
        FenceChange.ClearReplica => "clear-replica-fence",
        _ => "replace-fenced-master",
    };

    [LoggerMessage(Message = "{Cluster}: {Change}")]
    static partial void Log(ILogger logger, LogLevel level, NamespacedName cluster, string change);
}
