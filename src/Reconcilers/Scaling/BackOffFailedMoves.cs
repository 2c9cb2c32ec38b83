using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Handles failures of server-side slot migration jobs (Valkey 9.0, Redis 8.4). The rule reports the failure, stops
/// Redis from retrying every second, and makes the next attempt wait longer and move fewer slots. After repeated
/// failures, <see cref="MoveMethods"/> falls back to MIGRATE.
/// </summary>
public static class BackOffFailedMoves
{
    static readonly TimeSpan JobInterval = TimeSpan.FromSeconds(1);

    public static RuleResult Plan(ClusterView view) =>
        RuleResult.Join(view.Masters.Select(source => Plan(view, source)));

    static RuleResult Plan(ClusterView view, Member source)
    {
        var reports = FindOutgoing(view, source);
        var jobs = reports.ConvertAll(report => report.Job);
        var running = jobs.Find(job => job.State == SlotMoveJobState.InProgress);
        Wait[] waits = running is not null && SlotPlan.Of(view)?.Operation is null
            ? [new("Moving", $"{source} is migrating slots {running.Slots}", JobInterval) { IsLocal = true }]
            : [];
        var backOff = BackOff(view, source, jobs, running);

        // Redis keeps a failed job active on both sides: the target retries it, and the source rejects CLUSTER SETSLOT
        // for its slots. Cancelling overwrites the error, so the source keeps its job while the status quotes that.
        var cancellations =
            from report in reports
            where report.Job is { Method: SlotMoveMethod.RedisTask, State: SlotMoveJobState.Failed }
            where !report.Job.WasCancelledByPause && (!report.Job.IsExport || backOff.Refusals.Count == 0)
            select new CancelMoves(report.Reporter.MemberRef, [report.Job]);
        return RuleResult.Join([new([.. cancellations], waits, []), backOff]);
    }

    /// <summary>Whether the shard is in its retry delay after a failed job, and may start no new one.</summary>
    public static bool IsBackingOff(ClusterView view, int shard) =>
        RetryOf(view, shard) is { } retry && retry.NextTry > view.Observation.At;

    /// <summary>
    /// Returns the slots for the next job: half as many after each consecutive failure. A large job may fail because
    /// writes pile up during the copy until they exceed <c>client-output-buffer-limit</c>.
    /// </summary>
    public static SlotSet LimitSlots(ClusterView view, int shard, SlotSet slots) => RetryOf(view, shard) is { } retry
        ? slots.Take(Math.Max(1, slots.Count >> Math.Min(retry.Attempt, 14)))
        : slots;

    /// <summary>Returns how many slot migration jobs from this master failed in a row, recorded or not.</summary>
    public static int CountFailures(ClusterView view, Member source)
    {
        var last = FindLast(FindOutgoing(view, source).ConvertAll(report => report.Job));
        var recorded = RetryOf(view, source.Shard);
        return (recorded?.Attempt ?? 0) + (IsNewFailure(view, last, recorded) ? 1 : 0);
    }

    /// <summary>Returns the running or the latest job. One that only its target has cancelled has failed.</summary>
    static SlotMoveJob? FindLast(List<SlotMoveJob> jobs)
    {
        var last = jobs.Find(job => job.State == SlotMoveJobState.InProgress)
            ?? jobs.MaxBy(job => job.UpdatedAt ?? DateTimeOffset.MinValue);
        return last is { State: SlotMoveJobState.Cancelled }
            ? jobs.Find(job => job.Id == last.Id && job.State == SlotMoveJobState.Failed) ?? last
            : last;
    }

    /// <summary>
    /// Whether the job only lost its connection, or was cancelled on its target, as for a replica that fell behind.
    /// </summary>
    static bool WasInterrupted(List<SlotMoveJob> jobs, SlotMoveJob failure) =>
        failure.HasLostConnection
        || jobs.Exists(job => job.Id == failure.Id && job.State == SlotMoveJobState.Cancelled);

    /// <summary>
    /// Whether a slot migration job failed during the current scaling or rebalance, and is not recorded yet. Servers
    /// also list failed jobs from earlier ones, whose slots MIGRATE has since moved.
    /// </summary>
    static bool IsNewFailure(ClusterView view, SlotMoveJob? job, MoveRetry? recorded) =>
        job is { State: SlotMoveJobState.Failed }
        && job.Id != recorded?.JobId
        && !(job.UpdatedAt < (SlotPlan.Of(view)?.Operation?.Start ?? view.Observation.At));

    /// <summary>Whether all slots still to leave this master will move by MIGRATE, not by a server-side job.</summary>
    static bool NeedsNoJob(ClusterView view, SlotPlan plan, Member source) => plan.Transfers
        .Where(transfer => plan.Holders[transfer.From].Master?.Id == source.Id)
        .All(transfer => plan.Holders[transfer.To].Master is { } target
            && MoveMethods.Choose(view, source, target) == SlotMoveMethod.SetSlot);

    /// <summary>Returns the source's outgoing jobs. Valkey reports them on the source, Redis on the target.</summary>
    static List<(Member Reporter, SlotMoveJob Job)> FindOutgoing(ClusterView view, Member source) =>
    [
        .. from job in source.Server.Jobs
           where job.IsExport
           select (source, job),
        .. from target in FindReporters(view)
           from job in target.Server.Jobs
           where job is { IsExport: false, Method: SlotMoveMethod.RedisTask } && job.Source == source.Id
           select (target, job),
    ];

    static List<Member> FindReporters(ClusterView view) => view.GetOrCompute(
        nameof(FindReporters), view => view.Masters.Where(master => master.Server.Jobs.Count > 0).ToList());

    static RuleResult BackOff(ClusterView view, Member source, List<SlotMoveJob> jobs, SlotMoveJob? running)
    {
        // While some slots have no owner there is no slot plan, so it is unknown whether the failed job's slots still
        // have to move.
        if (view.StatefulSet(source.Shard) is not { } set || SlotPlan.Of(view) is not { } plan)
        {
            return RuleResult.Nothing;
        }

        var (recorded, now) = (RetryOf(view, source.Shard), view.Observation.At);
        var last = FindLast(jobs);
        if (plan.Remaining == 0 || last is { State: SlotMoveJobState.Done })
        {
            return recorded is null
                ? RuleResult.Nothing
                : RuleResult.Of([Record(set, null, $"end the retry delay of shard {source.Shard}")]);
        }

        var failure = IsNewFailure(view, last, recorded) ? last : null;
        var retry = failure is null ? recorded
            : recorded is null && WasInterrupted(jobs, failure) ? MoveRetry.AfterInterruption(failure.Id, now)
            : MoveRetry.After(recorded, failure.Id, now);
        if (retry is not null && running is null && NeedsNoJob(view, plan, source))
        {
            var purpose = $"record that {source} moves its slots key by key, as a job has failed: {failure?.Message}";
            return failure is null
                ? RuleResult.Nothing
                : RuleResult.Of([Record(set, retry, purpose) with { Event = "MovingKeyByKey" }]);
        }

        List<IStep> steps = failure is null
            ? []
            : [Record(set, retry, $"record when shard {source.Shard} may move slots again")];
        if (retry is null || running is not null)
        {
            return RuleResult.Of(steps);
        }

        var refusal = new Refusal("MoveFailed", Explain(source, retry, jobs.Find(job => job.Id == retry.JobId)));
        var pause = retry.NextTry - now;
        var message = $"shard {source.Shard} moves no slots until the next attempt";
        return new RuleResult(
            steps,
            pause > TimeSpan.Zero ? [new Wait("MoveFailed", message, pause) { IsLocal = true }] : [],
            retry.WasInterrupted ? [] : [refusal]);
    }

    static MoveRetry? RetryOf(ClusterView view, int shard) => MoveRetry.Annotation.Read(view.StatefulSet(shard));

    static ChangeStatefulSet Record(V1StatefulSet set, MoveRetry? retry, string purpose) => new(
        ObjectReference.Of(set), [MoveRetry.Annotation.To(retry)], purpose);

    static string Explain(Member source, MoveRetry retry, SlotMoveJob? job)
    {
        var failure = job is null
            ? $"{source} could not migrate slots (see its log for job {retry.JobId})"
            : $"{source} could not migrate slots {job.Slots}: {job.Message}";
        var times = retry.Attempt == 1 ? "" : $" ({retry.Attempt} failures in a row)";
        return $"{failure}{times}; the operator tries again after {retry.NextTry.UtcDateTime:HH:mm:ss} UTC";
    }
}

/// <summary>
/// The backoff after a failed migration job, stored in an annotation on the shard's StatefulSet. Without it, every
/// reconcile and every restarted operator would start a job that fails at once.
/// </summary>
/// <param name="Attempt">The number of consecutive failed jobs, from 1.</param>
/// <param name="JobId">The ID of the last failed job.</param>
/// <param name="NextTry">When the next job may start.</param>
sealed record MoveRetry(int Attempt, string JobId, DateTimeOffset NextTry)
{
    public static readonly Annotation<MoveRetry> Annotation =
        new("slotwise.dev/move-retry", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(10);
    static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(10);

    /// <summary>Whether the one failed job was only interrupted, which needs neither a delay nor the user.</summary>
    public bool WasInterrupted { get; init; }

    /// <summary>Parses the annotation; returns null if it is missing or malformed.</summary>
    public static MoveRetry? Parse(string? annotation) =>
        annotation?.Split(' ') is [var attempt, var job, var at, .. ([] or ["interrupted"]) and var rest]
        && int.TryParse(attempt, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && DateTimeOffset.TryParse(at, CultureInfo.InvariantCulture, out var time)
            ? new MoveRetry(number, job, time) { WasInterrupted = rest.Length > 0 }
            : null;

    /// <summary>Returns the backoff after one more failure: 10 s at first, then doubling, up to 10 min.</summary>
    public static MoveRetry After(MoveRetry? last, string job, DateTimeOffset now)
    {
        var attempt = Math.Min((last?.Attempt ?? 0) + 1, 100);
        return new MoveRetry(attempt, job, now + Backoff.Delay(FirstDelay, MaxDelay, attempt - 1));
    }

    public static MoveRetry AfterInterruption(string job, DateTimeOffset now) =>
        new(1, job, now + TimeSpan.FromSeconds(1)) { WasInterrupted = true };

    /// <summary>Formats the backoff as the annotation's value.</summary>
    public override string ToString() =>
        $"{Attempt} {JobId} {NextTry.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}{(WasInterrupted ? " interrupted" : "")}";
}
