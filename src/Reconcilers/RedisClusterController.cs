using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.Autoscaling;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Telemetry;

namespace Slotwise.Reconcilers;

/// <summary>
/// Reconciles a RedisCluster: observe, plan, act, report. State kept between reconciles never affects a plan. It only
/// affects how long a reconcile takes, how often statuses are written and refused steps are retried, how soon the pods
/// of a deleted cluster terminate, and whether an interrupted key transfer needs the user.
/// </summary>
/// <param name="plan">Defaults to <see cref="Rules.Plan"/>. Simulations pass a planner with an injected bug.</param>
public sealed partial class RedisClusterController(
    ClusterCaches caches,
    ClusterObserver observer,
    IKubernetesApi kubernetes,
    IRedisServers redis,
    IPasswordSource passwords,
    IEventRecorder events,
    TimeProvider time,
    ILogger<RedisClusterController> logger,
    Func<ClusterView, Plan>? plan = null) : IEntityController<RedisCluster>
{
    /// <summary>
    /// The controller's settings. There are many workers, as a reconcile mostly waits for I/O. One that outlasts the
    /// sum of its own timeouts is hung. Events are batched for less time than a person would notice.
    /// </summary>
    public static ControllerOptions Options { get; } = new()
    {
        Workers = 32,
        ReconcileTimeout = TimeSpan.FromSeconds(60),
        Debounce = TimeSpan.FromMilliseconds(50),
    };

    readonly Func<ClusterView, Plan> _plan = plan ?? Rules.Plan;
    readonly StatusThrottle _statusThrottle = new(time);
    readonly RefusedSteps _refusals = new(time);
    readonly DeletionNotifier _notifier = new(caches, kubernetes, redis, time);

    /// <summary>The per-cluster cache of values that are expensive to compute, kept across reconciles.</summary>
    public ResultCaches Results { get; init; } = new();

    /// <summary>The store to which each reconcile writes its cluster's metrics; null if none are exported.</summary>
    public IMetricsStore? Metrics { get; init; }

    /// <summary>The watchers that monitor clusters between reconciles; empty if only single reconciles run.</summary>
    public ClusterWatchers Watchers { get; init; } = new([]);

    public async Task<ReconcileResult> ReconcileAsync(NamespacedName key, CancellationToken cancellationToken)
    {
        Watchers.BeforeReconcile(key);

        // No cleanup is needed for a deleted cluster: the garbage collector deletes the objects that it owned.
        if (caches.Clusters.Get(key) is not { Metadata.DeletionTimestamp: null } cached)
        {
            _statusThrottle.Forget(key);
            _refusals.Forget(key);
            Results.Forget(key);
            observer.Forget(key);
            Metrics?.Forget(key);
            Watchers.Forget(key);
            return new ReconcileResult(
                await _notifier.NotifyClusterAsync(key, cancellationToken) ? Requeue.AfterFailure : null);
        }

        using var telemetry = new ReconcileTelemetry(key, time);
        var cluster = _statusThrottle.Refresh(cached);
        var observation = await ObserveAsync(cluster, cancellationToken);
        ReportInterventions(observation);
        _notifier.Remember(observation);
        var notifiesAgain = await _notifier.NotifyClusterAsync(key, cancellationToken);
        var cache = Results.Of(observation.Cluster);
        observation = await VolumeAffinityObserver.AddToAsync(observation, cache, kubernetes, time);
        var view = new ClusterView(await OtherAutoscalers.AddToAsync(observation, cache, kubernetes, time), cache);
        Watchers.BeforePlan(view);
        var plan = _plan(view);
        var refused = _refusals.StillRefused(cluster, plan.Steps);
        var steps = plan.Steps.Where(step => !refused.Any(refusal => refusal.Step == step));
        var context = new StepContext(observation, kubernetes, redis, passwords, time)
        {
            TryLiftFencesAsync = servers => Watchers.TryPrepareInterruptionAsync(key, servers, cancellationToken),
        };
        await Watchers.BeforeStepsAsync(view, plan.Steps, context);
        var outcomes = await StepExecutor.ExecuteAsync([.. steps], context, cancellationToken);
        ReportStarts(observation);
        ReportOutcomes(cluster, outcomes, _refusals.Remember(cluster, refused, outcomes));
        var status = StatusBuilder.Build(view, plan, [.. refused, .. outcomes]);
        List<StepOutcome> results = [.. refused.Concat(outcomes).Select(outcome => outcome.Outcome)];
        results.RemoveAll(outcome => outcome.IsEventOnly);
        Metrics?.Set(key, ClusterMetricValues.Next(Metrics.Find(key), view, status, results));
        var reportAgain = await ReportAsync(view, plan, status, cancellationToken);
        telemetry.SetOutcome(plan, results);
        Watchers.AfterReconcile(view);
        var notifyAgain = notifiesAgain ? Requeue.AfterFailure : TimeSpan.Zero;
        return new ReconcileResult(Requeue.After(key, plan, [.. refused, .. outcomes], notifyAgain, reportAgain));
    }

    /// <summary>
    /// Called when the operator shuts down. If its own namespace is being deleted, this notifies the servers there that
    /// their pods will not be replaced, because no later reconcile could.
    /// </summary>
    public Task DismissServersAsync(string ownNamespace, CancellationToken cancellationToken) =>
        _notifier.NotifyNamespaceAsync(ownNamespace, cancellationToken);

    async Task<ClusterObservation> ObserveAsync(RedisCluster cluster, CancellationToken cancellationToken)
    {
        using var span = ReconcileTelemetry.StartObserving();
        return Watchers.AddFindings(await observer.ObserveAsync(cluster, cancellationToken));
    }

    /// <summary>
    /// Records Kubernetes events for OOM kills, and for how masters that lost their data were restarted. The recorder
    /// drops duplicates.
    /// </summary>
    void ReportStarts(ClusterObservation observation)
    {
        foreach (var (type, reason, message) in StartReport.Of(observation))
        {
            events.Record(observation.Cluster, type, reason, "Start", message);
        }
    }

    void ReportInterventions(ClusterObservation observation)
    {
        foreach (var intervention in observation.Memory.Interventions)
        {
            var (reason, message) = MemoryConditions.Describe(intervention);
            using var scope = logger.BeginPodScope(observation.Key, intervention.Pod);
            LogRefusal(message);
            events.Record(observation.Cluster, EventType.Warning, reason, "Report", message);
        }
    }

    /// <summary>Logs what was changed or refused, and records it as events for <c>kubectl describe</c>.</summary>
    void ReportOutcomes(
        RedisCluster cluster,
        IReadOnlyList<(IStep Step, StepOutcome Outcome)> outcomes,
        IReadOnlyList<StepOutcome> newRefusals)
    {
        foreach (var (step, outcome) in outcomes)
        {
            using var scope = logger.BeginStepScope(NamespacedName.Of(cluster), step.Label);
            switch (outcome.Result)
            {
                case StepResult.Done when outcome.Event is { } reason:
                    var type = outcome.IsWarning ? EventType.Warning : EventType.Normal;
                    LogChange(outcome.Message);
                    events.Record(cluster, type, reason, reason, outcome.Message);
                    break;
                case StepResult.Refused when newRefusals.Contains(outcome):
                    LogRefusal(outcome.Message);
                    events.Record(cluster, EventType.Warning, outcome.Event ?? "Refused", "Reconcile", outcome.Message);
                    break;
                default:
                    LogDetail(outcome.Message);
                    break;
            }
        }
    }

    /// <summary>Writes the status if it has changed, and records events for notable transitions.</summary>
    /// <returns>The delay after which to retry a postponed or failed write; zero if nothing is pending.</returns>
    async Task<TimeSpan> ReportAsync(
        ClusterView view,
        Plan plan,
        RedisClusterStatus status,
        CancellationToken cancellationToken)
    {
        var cluster = view.Observation.Cluster;
        if (StatusReport.IsSame(cluster.Status, status))
        {
            return TimeSpan.Zero;
        }

        var delay =
            plan.IsSettled ? TimeSpan.Zero : _statusThrottle.GetDelay(view.Observation.Key, cluster.Status, status);
        if (delay > TimeSpan.Zero)
        {
            return delay;
        }

        try
        {
            await kubernetes.ApplyAsync(
                StatusReport.Build(cluster, status),
                new ApplyOptions { FieldManager = RedisClusterLabels.FieldManager, Subresource = "status" },
                cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            // Do not rethrow: a failing status write must not delay the reconciles that repair the cluster.
            var message = $"could not write the status: {e.Message}";
            LogDetail(e.Message);
            events.Record(cluster, EventType.Warning, "StatusNotWritten", "Report", message);
            return e.IsInvalid || e.IsForbidden ? Requeue.Settled : Requeue.AfterFailure;
        }

        _statusThrottle.Record(cluster, status);
        foreach (var (type, reason, message) in StatusReport.Transitions(view, cluster.Status, status))
        {
            LogTransition(message);
            events.Record(cluster, type, reason, "Report", message);
        }

        return TimeSpan.Zero;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Change}")]
    partial void LogChange(string change);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Refusal}")]
    partial void LogRefusal(string refusal);

    [LoggerMessage(Level = LogLevel.Debug, Message = "{Detail}")]
    partial void LogDetail(string detail);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Transition}")]
    partial void LogTransition(string transition);
}
