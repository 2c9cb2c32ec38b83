using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Trials;

/// <summary>
/// Evaluates the running canary test. The value passes only if the same process that got it has worked without
/// interruption for <see cref="NewValue.Watch"/>. It fails if that process exits or stays unresponsive. If the pod or
/// its node goes away, the test is inconclusive and is repeated.
/// </summary>
sealed class CanaryEvaluator(ClusterView view, NewValue value)
{
    /// <summary>The interruptions after which a test fails. A busy machine causes some, but not in every try.</summary>
    const int MaxLapses = 5;

    /// <summary>
    /// How long a canary may be unresponsive. Kubernetes needs most of a minute to detect a lost node, which has the
    /// same symptoms.
    /// </summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>The longest that a value may block the canary, as it would then block all servers at once.</summary>
    static readonly TimeSpan LongestBlock = TimeSpan.FromSeconds(10);

    /// <summary>How long to keep trying to set a value on the canary before other values get their turn.</summary>
    static readonly TimeSpan LongestGiving = TimeSpan.FromSeconds(30);

    readonly CanaryTest _canary = value.FindCanary(view)!;

    CanaryTestRun Run => _canary.Run!;

    /// <summary>How long this operator process has been observing the test.</summary>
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

    /// <summary>Evaluates a canary that does not respond: it hangs, it has exited, or its node is lost.</summary>
    RuleResult JudgeSilent(PodObservation pod)
    {
        var hasRestarted = pod.Restarts > Run.Restarts;
        var end = hasRestarted || pod.HasEnded ? pod.LastEnd : null;
        if (pod.Pod.Status?.Phase is "Failed" or "Succeeded" || (pod.IsTerminating && !hasRestarted))
        {
            return Interrupt($"{Run.Pod} was deleted or evicted");
        }

        // After a node reboot, the kubelet does not know why the earlier containers terminated.
        if (view.Observation.FindNode(pod.NodeName)?.ReadySince != Run.NodeReadySince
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
            // After an unresponsive period, this may be a restarted process that the kubelet has not reported yet.
            return Age > Patience && !Run.IsUnanswered ? Interrupt($"{Run.Pod} is loading its data") : GoOn();
        }

        // If no server responds, the operator itself may be cut off. The liveness probe kills a server that hangs.
        return Age > Patience && view.Members.Count > 0
            ? Fail("stopped answering", $"The last try: {pod.WhyNoAnswer ?? "another process answers"}; see {Logs}")
            : Run is { WatchedFrom: null, Lapses: 0 } ? GoOn(Run with { IsUnanswered = true })
            : GoOn(AfterLapse);
    }

    /// <summary>Evaluates a canary that responds and has the value.</summary>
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

        if (Run.WasInSync && !member.Server.IsInSync && CanarySelector.IsSpare(view, member))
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

    /// <summary>The run with its observation period reset. A continuing interruption is counted only once.</summary>
    CanaryTestRun AfterLapse => Run.WatchedFrom is null ? Run : Run with { WatchedFrom = null, Lapses = Run.Lapses + 1 };

    string Logs => $"kubectl logs {Run.Pod} -n {view.Observation.Key.Namespace} -c {ClusterNames.RedisContainer}";

    /// <summary>
    /// Sets the value again, as the operator died before setting it or the server could not take it yet.
    /// </summary>
    RuleResult GiveAgain(Member member)
    {
        if (!value.IsDue || !IsAsSafe(member))
        {
            return Interrupt($"{Run.Pod} has not taken the value");
        }

        if (Age.Duration() > LongestGiving)
        {
            var untaken = _canary with { Run = null, UntakenSince = _canary.UntakenSince ?? Run.Since };
            return With(RecordCanaries.Of(view, RecordsWith(untaken), $"record that {Run.Pod} has not taken {value.Field}"));
        }

        return With(StartCanary.Of(view, RecordsWith(_canary with { Run = Run with { IsUnanswered = false } }), value, member));
    }

    /// <summary>Whether the server is still a safe canary. It may have become a master or the last copy.</summary>
    bool IsAsSafe(Member member) => CanarySelector.IsSpare(view, member) || CanarySelector.For(view, value) == member;

    RuleResult Pass(Member member)
    {
        var passed = new CanaryTest(_canary.Field, _canary.Fingerprint, [.. _canary.PassedOn, NewValue.VersionOf(member)]);
        var lapsed = _canary with { Run = Run with { WatchedFrom = null, Lapses = Run.Lapses + 1 } };
        return With(new PassCanary(
            member.Reference,
            Run.Process,
            RecordCanaries.Of(view, RecordsWith(passed), $"record that {Run.Pod} works with {value.Field}"),
            RecordCanaries.Of(view, RecordsWith(lapsed), $"record that {Run.Pod} takes no new connection")));
    }

    RuleResult Fail(string harm, string evidence)
    {
        var (ns, map) = (view.Observation.Key.Namespace, view.ConfigMap!.Metadata.Name);
        var failure = new CanaryTestFailure(
            "HarmfulChange",
            $"{value.Field}: {Run.Pod} {harm} after it got this value, so no other server gets it. {evidence}. "
            + "Correct the value or take it back. If the value was not the cause, try it again with "
            + $"kubectl annotate configmap {map} -n {ns} {CanaryAnnotation.Annotation}-");
        var records = RecordsWith(_canary with { Run = null, Failure = failure });
        return With(RecordCanaries.Of(view, records, $"record that {value.Field} has harmed {Run.Pod}"));
    }

    RuleResult Interrupt(string why) =>
        With(RecordCanaries.Of(view, RecordsWith(_canary with { Run = null }), $"repeat the canary test of {value.Field}: {why}"));

    RuleResult GoOn(CanaryTestRun? run = null) => run is null || run == Run
        ? RuleResult.Of(RunCanaries.WaitFor(view, value, Run))
        : With(RecordCanaries.Of(view, RecordsWith(_canary with { Run = run }), $"record how {Run.Pod} runs with {value.Field}"));

    RuleResult With(IStep step) => new([step], [RunCanaries.WaitFor(view, value, Run)], []);

    CanaryAnnotation RecordsWith(CanaryTest canary) => CanaryAnnotation.Of(view).With(canary);
}
