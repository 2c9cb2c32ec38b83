using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>
/// Evaluates the running canary test. The value passes only if the same process that got it has worked without
/// interruption for <see cref="NewValue.ObservationPeriod"/>. It fails if that process exits or stays unresponsive. If
/// the pod or its node goes away, the test is inconclusive and is repeated.
/// </summary>
sealed class CanaryEvaluator(ClusterView view, NewValue value)
{
    /// <summary>
    /// The number of interruptions after which a test fails. A busy node causes some, but not in every attempt.
    /// </summary>
    const int MaxInterruptions = 5;

    /// <summary>
    /// How long a canary may be unresponsive. Kubernetes needs most of a minute to detect a lost node, which has the
    /// same symptoms.
    /// </summary>
    static readonly TimeSpan UnresponsiveTimeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The longest that the one server testing a new setting may hang and still pass. Applied everywhere, the setting
    /// would hang all servers at once.
    /// </summary>
    static readonly TimeSpan MaxBlockTime = TimeSpan.FromSeconds(10);

    /// <summary>How long to keep trying to set a value on the canary before other values get their turn.</summary>
    static readonly TimeSpan SetValueTimeout = TimeSpan.FromSeconds(30);

    readonly CanaryTest _test = value.FindTest(view)!;

    CanaryTestRun Run => _test.Run!;

    /// <summary>
    /// How long a new setting has been under test on one server, counting only the time that this operator process has
    /// observed.
    /// </summary>
    TimeSpan Age =>
        view.Observation.At - (Run.Since > view.Observation.ObservedSince ? Run.Since : view.Observation.ObservedSince);

    public RuleResult Evaluate()
    {
        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Uid == Run.PodUid);
        var member = view.Members.FirstOrDefault(member =>
            member.Pod.Uid == Run.PodUid && member.Server.Info.RunId == Run.RunId);
        return pod is null ? Abandon($"{Run.Pod} is gone")
            : member is null ? EvaluateUnresponsive(pod)
            : pod.IsTerminating ? Abandon($"{Run.Pod} is being deleted")
            : value.Lacking.Contains(member) ? SetAgain(member)
            : EvaluateResponsive(member);
    }

    /// <summary>Evaluates a canary that does not respond: it hangs, it has exited, or its node is lost.</summary>
    RuleResult EvaluateUnresponsive(PodObservation pod)
    {
        var hasRestarted = pod.Restarts > Run.Restarts;
        var exit = hasRestarted || pod.HasExited ? pod.LastExit : null;
        if (pod.Pod.Status?.Phase is "Failed" or "Succeeded" || (pod.IsTerminating && !hasRestarted))
        {
            return Abandon($"{Run.Pod} was deleted or evicted");
        }

        // An unknown exit reason also means a lost node: after a reboot, the kubelet does not know why containers died.
        if (view.Observation.FindNode(pod.NodeName)?.ReadySince != Run.NodeReadySince
            || exit?.Reason is "Unknown" or "ContainerStatusUnknown")
        {
            return Abandon($"the node of {Run.Pod} was lost");
        }

        if (OomKill.Is(exit))
        {
            return Fail(OomKill.Message, $"If the value needs more memory, {OomKill.Remedy}");
        }

        if (exit is not null)
        {
            var output = TerminationLog.Of(exit) is { Length: > 0 } text
                ? $"Its last output: \"{text}\""
                : "It logged nothing";
            return Fail($"exited ({exit.Reason}, code {exit.ExitCode})", $"{output}; {Logs} --previous shows more");
        }

        if (pod.IsLoading)
        {
            // If the canary was unresponsive before, it may have crashed and restarted without the kubelet reporting
            // that yet. Then keep waiting instead of abandoning the test.
            return Age > UnresponsiveTimeout && !Run.IsUnresponsive
                ? Abandon($"{Run.Pod} is loading its data")
                : Continue();
        }

        // Fail the test only if other servers respond: if none does, the operator itself may be cut off. A canary that
        // really hangs is then killed by its liveness probe.
        return Age > UnresponsiveTimeout && view.Members.Count > 0
            ? Fail("stopped answering", $"The last try: {pod.WhyNoAnswer ?? "another process answers"}; see {Logs}")
            : Run is { HealthyFromUptime: null, Lapses: 0 } ? Continue(Run with { IsUnresponsive = true })
            : Continue(AfterInterruption);
    }

    /// <summary>Evaluates a canary that responds and has the value.</summary>
    RuleResult EvaluateResponsive(Member member)
    {
        if (Run.IsUnresponsive && Age > MaxBlockTime)
        {
            return Fail($"did not answer for {Age.TotalSeconds:0} s", $"See {Logs}");
        }

        if (Run.Lapses >= MaxInterruptions)
        {
            return Fail("lost or refused connections again and again", $"See {Logs}");
        }

        if (Run.WasInSync && !member.Server.IsInSync && CanarySelector.IsExpendable(view, member))
        {
            return Age <= UnresponsiveTimeout ? Continue(AfterInterruption)
                : member.Server.Info.IsMasterSyncInProgress ? Abandon($"{Run.Pod} is copying its master")
                : Fail("lost the link to its master", $"See {Logs}");
        }

        if (value.FindHarm(member) is { } harm)
        {
            return Age <= UnresponsiveTimeout ? Continue(AfterInterruption) : Fail(harm, $"See {Logs}");
        }

        var uptime = (long)member.Server.Info.Uptime.TotalSeconds;
        var from = Math.Min(Run.HealthyFromUptime ?? uptime, uptime);
        return uptime - from < value.ObservationPeriod.TotalSeconds
            ? Continue(Run with { HealthyFromUptime = from, IsUnresponsive = false })
            : Pass(member);
    }

    /// <summary>
    /// The canary test's state after an interruption: its observation period starts again. An interruption that
    /// continues is counted only once.
    /// </summary>
    CanaryTestRun AfterInterruption =>
        Run.HealthyFromUptime is null ? Run : Run with { HealthyFromUptime = null, Lapses = Run.Lapses + 1 };

    string Logs => $"kubectl logs {Run.Pod} -n {view.Observation.Key.Namespace} -c {ClusterNames.RedisContainer}";

    /// <summary>
    /// Sets the value on the canary again, as the operator died before setting it or the server could not take it yet.
    /// </summary>
    RuleResult SetAgain(Member member)
    {
        if (!value.IsDue || !IsStillSafe(member))
        {
            return Abandon($"{Run.Pod} has not taken the value");
        }

        if (Age.Duration() > SetValueTimeout)
        {
            var unaccepted = _test with { Run = null, UnappliedSince = _test.UnappliedSince ?? Run.Since };
            return WaitWith(RecordCanaries.Of(
                view, RecordsWith(unaccepted), $"record that {Run.Pod} has not taken {value.Field}"));
        }

        return WaitWith(StartCanary.Of(
            view, RecordsWith(_test with { Run = Run with { IsUnresponsive = false } }), value, member));
    }

    /// <summary>
    /// Whether a new setting may still be tested on this server. It may since have become a master, or its shard's last
    /// copy.
    /// </summary>
    bool IsStillSafe(Member member) =>
        CanarySelector.IsExpendable(view, member) || CanarySelector.For(view, value) == member;

    RuleResult Pass(Member member)
    {
        var passed = new CanaryTest(
            _test.Field, _test.Fingerprint, [.. _test.PassedOn, NewValue.VersionOf(member)]);
        var interrupted = _test with { Run = Run with { HealthyFromUptime = null, Lapses = Run.Lapses + 1 } };
        return WaitWith(new PassCanary(
            member.Reference,
            Run.RunId,
            RecordCanaries.Of(view, RecordsWith(passed), $"record that {Run.Pod} works with {value.Field}"),
            RecordCanaries.Of(view, RecordsWith(interrupted), $"record that {Run.Pod} takes no new connection")));
    }

    RuleResult Fail(string harm, string evidence)
    {
        var (ns, map) = (view.Observation.Key.Namespace, view.ConfigMap!.Metadata.Name);
        var failure = new CanaryTestFailure(
            "HarmfulChange",
            $"{value.Field}: {Run.Pod} {harm} after it got this value, so no other server gets it. {evidence}. "
            + "Correct the value or take it back. If the value was not the cause, try it again with "
            + $"kubectl annotate configmap {map} -n {ns} {CanaryAnnotation.Annotation}-");
        var records = RecordsWith(_test with { Run = null, Failure = failure });
        return WaitWith(RecordCanaries.Of(view, records, $"record that {value.Field} has harmed {Run.Pod}"));
    }

    RuleResult Abandon(string why) =>
        WaitWith(RecordCanaries.Of(
            view, RecordsWith(_test with { Run = null }), $"repeat the canary test of {value.Field}: {why}"));

    RuleResult Continue(CanaryTestRun? run = null) => run is null || run == Run
        ? RuleResult.Of(RunCanaries.WaitFor(view, value, Run))
        : WaitWith(RecordCanaries.Of(
            view, RecordsWith(_test with { Run = run }), $"record how {Run.Pod} runs with {value.Field}"));

    RuleResult WaitWith(IStep step) => new([step], [RunCanaries.WaitFor(view, value, Run)], []);

    CanaryAnnotation RecordsWith(CanaryTest test) => CanaryAnnotation.Of(view).With(test);
}
