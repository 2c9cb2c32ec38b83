using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Trials;

/// <summary>
/// Decides how the running trial goes on. The value passes only when the very process that got it has worked with it
/// for the whole watch, without a lapse. The value did harm when that process ends or stays silent. A trial proves
/// nothing when its pod or its host goes, and is repeated.
/// </summary>
sealed class TrialJudge(ClusterView view, NewValue value)
{
    /// <summary>A busy machine causes a lapse now and then, but not in every watch.</summary>
    const int MaxLapses = 5;

    /// <summary>
    /// How long a server may be silent. Kubernetes needs most of a minute to notice a lost host, which looks the same.
    /// </summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>A value that blocks one server for longer would block all of them at once.</summary>
    static readonly TimeSpan LongestBlock = TimeSpan.FromSeconds(10);

    /// <summary>After this time a value that its server has not taken makes room for other values.</summary>
    static readonly TimeSpan LongestGiving = TimeSpan.FromSeconds(30);

    readonly Trial _trial = value.FindTrial(view)!;

    TrialRun Run => _trial.Run!;

    /// <summary>How long this operator has been watching the trial.</summary>
    TimeSpan Age =>
        view.Observation.At - (Run.Since > view.Observation.WatchedSince ? Run.Since : view.Observation.WatchedSince);

    public RuleResult Judge()
    {
        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Uid == Run.PodUid);
        var member = view.Members.FirstOrDefault(member =>
            member.Pod.Uid == Run.PodUid && member.Server.Info.RunId == Run.Process);
        return pod is null ? Interrupt($"{Run.Pod} is gone")
            : member is null ? JudgeSilent(pod)
            : pod.IsTerminating ? Interrupt($"{Run.Pod} is being deleted")
            : value.Lacking.Contains(member) ? GiveAgain(member)
            : JudgeAnswering(member);
    }

    /// <summary>The process does not answer: it hangs, it has ended, or its host is lost.</summary>
    RuleResult JudgeSilent(PodObservation pod)
    {
        var hasRestarted = pod.Restarts > Run.Restarts;
        var end = hasRestarted || pod.HasEnded ? pod.LastEnd : null;
        if (pod.Pod.Status?.Phase is "Failed" or "Succeeded" || (pod.IsTerminating && !hasRestarted))
        {
            return Interrupt($"{Run.Pod} was deleted or evicted");
        }

        // A kubelet does not know how the containers ended that ran before its host was started again.
        if (view.Observation.Host(pod.Host)?.ReadySince != Run.HostReadySince
            || end?.Reason is "Unknown" or "ContainerStatusUnknown")
        {
            return Interrupt($"the node of {Run.Pod} was lost");
        }

        if (MemoryKill.Is(end))
        {
            return Fail(MemoryKill.Words, $"If the value needs more memory, {MemoryKill.Remedy}");
        }

        if (end is not null)
        {
            var words = LastWords.Of(end) is { Length: > 0 } said ? $"Its last words: \"{said}\"" : "It said nothing";
            return Fail($"ended ({end.Reason}, exit code {end.ExitCode})", $"{words}; {Logs} --previous shows more");
        }

        if (pod.IsLoading)
        {
            // After a silence, this may be the next process, of which the kubelet has not told yet.
            return Age > Patience && !Run.IsUnanswered ? Interrupt($"{Run.Pod} is loading its data") : GoOn();
        }

        // Where no server answers, the operator may be cut off. The liveness probe ends a server that hangs.
        return Age > Patience && view.Members.Count > 0
            ? Fail("stopped answering", $"The last try: {pod.WhyNoAnswer ?? "another process answers"}; see {Logs}")
            : Run is { WatchedFrom: null, Lapses: 0 } ? GoOn(Run with { IsUnanswered = true })
            : GoOn(AfterLapse);
    }

    /// <summary>The process answers and has the value.</summary>
    RuleResult JudgeAnswering(Member member)
    {
        if (Run.IsUnanswered && Age > LongestBlock)
        {
            return Fail($"did not answer for {Age.TotalSeconds:0} s", $"See {Logs}");
        }

        if (Run.Lapses >= MaxLapses)
        {
            return Fail("lost or refused connections again and again", $"See {Logs}");
        }

        if (Run.WasInSync && !member.Server.IsInSync && FirstServer.IsSpare(view, member))
        {
            return Age <= Patience ? GoOn(AfterLapse)
                : member.Server.Info.IsMasterSyncInProgress ? Interrupt($"{Run.Pod} is copying its master")
                : Fail("lost the link to its master", $"See {Logs}");
        }

        if (value.FindHarm(member) is { } harm)
        {
            return Age <= Patience ? GoOn(AfterLapse) : Fail(harm, $"See {Logs}");
        }

        var uptime = (long)member.Server.Info.Uptime.TotalSeconds;
        var from = Math.Min(Run.WatchedFrom ?? uptime, uptime);
        return uptime - from < value.Watch.TotalSeconds
            ? GoOn(Run with { WatchedFrom = from, IsUnanswered = false })
            : Pass(member);
    }

    /// <summary>The watch begins anew. One lapse counts once, however many passes see it.</summary>
    TrialRun AfterLapse => Run.WatchedFrom is null ? Run : Run with { WatchedFrom = null, Lapses = Run.Lapses + 1 };

    string Logs => $"kubectl logs {Run.Pod} -n {view.Observation.Key.Namespace} -c {ClusterNames.RedisContainer}";

    /// <summary>The operator died before it gave the value, or the server could not take the value yet.</summary>
    RuleResult GiveAgain(Member member)
    {
        if (!value.IsDue || !IsAsSafe(member))
        {
            return Interrupt($"{Run.Pod} has not taken the value");
        }

        if (Age.Duration() > LongestGiving)
        {
            var untaken = _trial with { Run = null, UntakenSince = _trial.UntakenSince ?? Run.Since };
            return With(NoteTrials.Of(view, Notes(untaken), $"record that {Run.Pod} has not taken {value.Field}"));
        }

        return With(GiveValue.Of(view, Notes(_trial with { Run = Run with { IsUnanswered = false } }), value, member));
    }

    /// <summary>A replica may have become a master since it was chosen, or the last copy of its shard.</summary>
    bool IsAsSafe(Member member) => FirstServer.IsSpare(view, member) || FirstServer.For(view, value) == member;

    RuleResult Pass(Member member)
    {
        var passed = new Trial(_trial.Field, _trial.Fingerprint, [.. _trial.PassedOn, NewValue.VersionOf(member)]);
        var lapsed = _trial with { Run = Run with { WatchedFrom = null, Lapses = Run.Lapses + 1 } };
        return With(new PassTrial(
            member.Reference,
            Run.Process,
            NoteTrials.Of(view, Notes(passed), $"record that {Run.Pod} works with {value.Field}"),
            NoteTrials.Of(view, Notes(lapsed), $"record that {Run.Pod} takes no new connection")));
    }

    RuleResult Fail(string harm, string evidence)
    {
        var (ns, map) = (view.Observation.Key.Namespace, view.ConfigMap!.Metadata.Name);
        var failure = new TrialFailure(
            "HarmfulChange",
            $"{value.Field}: {Run.Pod} {harm} after it got this value, so no other server gets it. {evidence}. "
            + "Correct the value or take it back. If the value was not the cause, try it again with "
            + $"kubectl annotate configmap {map} -n {ns} {TrialNotes.Annotation}-");
        var notes = Notes(_trial with { Run = null, Failure = failure });
        return With(NoteTrials.Of(view, notes, $"record that {value.Field} has harmed {Run.Pod}"));
    }

    RuleResult Interrupt(string why) =>
        With(NoteTrials.Of(view, Notes(_trial with { Run = null }), $"repeat the canary test of {value.Field}: {why}"));

    RuleResult GoOn(TrialRun? run = null) => run is null || run == Run
        ? RuleResult.Of(TryNewValues.WaitFor(view, value, Run))
        : With(NoteTrials.Of(view, Notes(_trial with { Run = run }), $"record how {Run.Pod} runs with {value.Field}"));

    RuleResult With(IStep step) => new([step], [TryNewValues.WaitFor(view, value, Run)], []);

    TrialNotes Notes(Trial trial) => TrialNotes.Of(view).With(trial);
}
