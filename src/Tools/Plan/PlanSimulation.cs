using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using ReconcilePlan = Slotwise.Reconcilers.Planning.Plan;

namespace Slotwise.Tools.Plan;

/// <summary>
/// Makes a forecast by running the operator's own <see cref="Rules"/>: first on the observed state, then on a <see
/// cref="ProjectedCluster"/> that simulates the steps' effects. It has no side effects.
/// </summary>
public sealed class PlanSimulation
{
    /// <summary>
    /// The time limit of the simulation behind <c>slotwise plan</c>. It is CPU time, so that a busy machine gives the
    /// same plan.
    /// </summary>
    public static readonly TimeSpan CpuTimeLimit = TimeSpan.FromSeconds(20);

    /// <summary>
    /// How much simulated time may pass without a step before the simulation stops. It exceeds every wait of the
    /// operator that ends by itself.
    /// </summary>
    static readonly TimeSpan MaxIdleTime = TimeSpan.FromMinutes(15);

    readonly Func<IStep, Refusal?> _refuse;
    readonly ClusterView _first;
    readonly PodTimings? _podTimings;
    readonly MovePace? _movePace;
    readonly List<ForecastAction> _actions = [];
    readonly SortedSet<string> _reported = new(StringComparer.Ordinal);

    PlanSimulation(ClusterObservation observation, Func<IStep, Refusal?> refuse)
    {
        _refuse = refuse;
        _first = new ClusterView(observation);
        _podTimings = PodTimings.Of(observation);
        _movePace = MovePace.Of(_first);
    }

    ReconcilePlan FirstPlan => field ??= Rules.Plan(_first);

    /// <param name="observation">The live cluster, with the resource as it would be after the change.</param>
    /// <param name="present">The resource as it is.</param>
    /// <param name="refuse">Returns why the API server would refuse a step, or null.</param>
    /// <param name="mayContinue">Checked after each simulated reconcile.</param>
    public static Forecast Run(
        ClusterObservation observation, RedisCluster present, Func<IStep, Refusal?> refuse, Func<bool> mayContinue)
    {
        var simulation = new PlanSimulation(observation, refuse);
        if (InvalidSpec.Of(simulation._first) is { Count: > 0 } errors)
        {
            return new Forecast { Refusals = errors };
        }

        var waits = Rules.Plan(new ClusterView(observation.WithResource(present))).Waits;
        var fastPath = new SlotMoveFastPath();
        var forecast = simulation.Run(fastPath.Plan, () => !fastPath.HasMissed && mayContinue());
        fastPath.EndSeries();
        if (fastPath.HasMissed)
        {
            forecast = new PlanSimulation(observation, refuse).Run(Rules.Plan, mayContinue);
        }

        List<Refusal> refusals = [.. simulation.FindFaults().Union(forecast.Refusals)];
        return forecast with
        {
            Refusals = refusals,
            Remarks = [.. forecast.Remarks, .. ForecastRemarks.OfStall(present, refusals)],
            CurrentWaits = observation.Cluster.Spec.Paused ? [] : waits,
            MovePace = simulation._movePace,
            PodTimings = simulation._podTimings,
        };
    }

    /// <summary>
    /// Finds what the operator refuses to do only because the live cluster is unhealthy. The simulation runs on a
    /// healthy copy, and would miss that.
    /// </summary>
    IEnumerable<Refusal> FindFaults()
    {
        if (FirstPlan.Refusals is not [_, ..] live || SlotPlan.Of(_first) is null)
        {
            return [];
        }

        var copied = Rules.Plan(new ClusterView(new ProjectedCluster(_first).Observe())).Refusals;
        return live.Where(refusal => !copied.Any(other => other.Reason == refusal.Reason));
    }

    Forecast Run(Func<ClusterView, ReconcilePlan> planReconcile, Func<bool> mayContinue)
    {
        if (SlotPlan.Of(_first) is null && !_first.Spec.Paused)
        {
            var only = FirstPlan;
            RecordActions(_first, only.Steps);
            return Conclude(_first, only, "not every slot has exactly one master. Try again when all are served");
        }

        var view = _first;
        var cluster = new Lazy<ProjectedCluster>(() => new ProjectedCluster(_first));
        var lastStep = _first.Observation.At;
        while (true)
        {
            var plan = view == _first ? FirstPlan : planReconcile(view);
            var idle = view.Observation.At - lastStep;
            if (!plan.IsSettled && Execute(view, plan, cluster.Value))
            {
                lastStep = cluster.Value.Seen.At;
            }
            else if (plan.Waits.Count > 0 && idle < MaxIdleTime)
            {
                var soonest = plan.Waits.Min(wait => wait.RequeueAfter);
                cluster.Value.Wait(soonest > idle / 8 ? soonest : idle / 8);
            }
            else
            {
                var isTimed = _actions.TrueForAll(action =>
                    action.Move is null ? action.Pods.Count == 0 || _podTimings is not null : _movePace is not null);
                return Conclude(view, plan, whyIncomplete: null) with
                {
                    RemainingWaits = plan.Waits,
                    Duration = isTimed ? lastStep - _first.Observation.At : null,
                };
            }

            if (!mayContinue())
            {
                var left = Progress.Describe(view)?.Message ?? "more follows";
                return Conclude(view, plan, $"it takes too long to compute. At its last step: {left}");
            }

            var next = cluster.Value.Observe();
            view = new ClusterView(next, next.Cluster.Spec.Shards == view.Spec.Shards ? view.Cache : null);
        }
    }

    /// <summary>Applies one reconcile's steps to the simulated cluster, and advances its clock.</summary>
    /// <returns>Whether anything changed.</returns>
    bool Execute(ClusterView view, ReconcilePlan plan, ProjectedCluster cluster)
    {
        var steps = plan.Steps.Where(step => Refuse(view, step) is null).OrderBy(step => step.Stage).ToList();
        var actions = RecordActions(view, steps);
        var moved = MoveSize.Sum(actions.Select(action => action.Move?.Size ?? default));
        var replaced = steps.OfType<ReplacePod>().ToList();
        cluster.Wait(_movePace?.Estimate(moved) ?? TimeSpan.Zero);
        cluster.Wait(replaced.Count > 0 && _podTimings is { } pace ? pace.Stop : TimeSpan.Zero);

        // As in the operator, steps work on the Kubernetes objects as the current reconcile observed them.
        cluster.Change(cluster.Seen with { Objects = view.Observation.Objects });
        var before = cluster.Changes;
        steps.ForEach(step => step.Project(cluster));
        if (plan.Steps.Except(steps).OfType<SearchModuleUsage>().FirstOrDefault() is { From.HasFound: false } refused)
        {
            refused.Project(cluster, SearchProgress.Found);
        }

        var hasChanged = cluster.Changes > before;
        if (!cluster.RunStatefulSets(_podTimings) && replaced.Count > 0)
        {
            // A replaced master without a replica was recreated at once, so its startup time is not counted yet.
            cluster.Wait(_podTimings?.Start ?? TimeSpan.Zero);
        }

        return hasChanged || view == _first;
    }

    /// <summary>
    /// Adds the steps' actions to the plan. An action that recurs over several reconciles, such as moving slots between
    /// the same two shards, is listed once.
    /// </summary>
    List<ForecastAction> RecordActions(ClusterView view, IEnumerable<IStep> steps)
    {
        var actions = steps.SelectMany(step => step.Explain(view))
            .Where(action => action.Pods.Count > 0 || action.Move is not null || _reported.Add(action.Topic))
            .ToList();
        foreach (var action in actions)
        {
            var earlier = action.Move is var (from, to, _, _, _)
                ? _actions.FindIndex(other => other.Move?.From == from && other.Move.To == to)
                : -1;
            if (earlier < 0)
            {
                _actions.Add(action);
            }
            else
            {
                _actions[earlier] = Join(_actions[earlier], action.Move!);
            }
        }

        return actions;
    }

    /// <summary>Merges two slot moves between the same two shards into one entry of the printed plan.</summary>
    static ForecastAction Join(ForecastAction earlier, ForecastMove later)
    {
        var move = earlier.Move! with
        {
            Slots = earlier.Move.Slots.Union(later.Slots),
            Size = MoveSize.Sum([earlier.Move.Size, later.Size]),
        };
        return earlier with { Text = move.Text, Move = move };
    }

    Refusal? Refuse(ClusterView view, IStep step) => step is StartCanary canary ? Refuse(view, canary.SetValue)
        : step is ConfigureServers configure
        ? configure.Changes.Select(change => DirectiveForecast.Refuse(configure.FirstServer(view), change))
            .FirstOrDefault(refusal => refusal is not null)
        : _refuse(step);

    Forecast Conclude(ClusterView view, ReconcilePlan plan, string? whyIncomplete) => new()
    {
        Actions = _actions,
        Refusals = [.. plan.Refusals.Union(plan.Steps.Select(step => Refuse(view, step))).OfType<Refusal>()],
        RefusedMoves = plan.Refusals.Count > 0 ? FindRefusedMoves(view) : [],
        IsComplete = whyIncomplete is null,
        Remarks =
        [
            .. whyIncomplete is null ? [] : new[] { $"The plan is not complete: {whyIncomplete}." },
            .. ForecastRemarks.Of(_first, view, _actions),
        ],
    };

    /// <summary>
    /// Lists the slot moves that are refused for lack of memory, each with the memory that its target would have free
    /// after the earlier moves.
    /// </summary>
    static List<ForecastMove> FindRefusedMoves(ClusterView view)
    {
        var moves = new List<ForecastMove>();
        if (SlotPlan.Of(view) is { } plan)
        {
            foreach (var (from, to, slots) in MemoryCheck.Refuse(view, plan).Transfers)
            {
                var (source, target) = (plan.Holders[from], plan.Holders[to]);
                var taken = moves.Where(move => move.To == target.Shard).Sum(move => move.Size.Bytes);
                long? headroom =
                    MemoryHeadroom.OfShard(view, target.Master) is { } free ? Math.Max(0, free - taken) : null;
                moves.Add(new(source.Shard, target.Shard, slots, MoveSize.Of(view, source.Master, slots), headroom));
            }
        }

        return moves;
    }
}
