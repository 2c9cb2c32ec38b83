using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>
/// Tests every new value on one canary server before a second server gets it (law 14). The test is recorded first, so
/// that a restarted operator knows what crashed the canary. <see cref="CanaryEvaluator"/> evaluates the test.
/// </summary>
/// <remarks>
/// Startup-only values are not tested here. They are in the pod template, whose first pod is the canary.
/// </remarks>
public static class RunCanaries
{
    /// <summary>
    /// How long a new setting may be rejected by the server that tests it before that is reported. It may name a
    /// certificate file, which kubelets usually deliver within 2 minutes.
    /// </summary>
    static readonly TimeSpan AcceptTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Starts or evaluates the test of a new setting on one server, before the others get it.</summary>
    /// <param name="findValues">Returns the new values of all kinds, in the order in which they are tested.</param>
    public static RuleResult Plan(ClusterView view, Func<ClusterView, IEnumerable<NewValue>> findValues)
    {
        // Canary tests are recorded on the ConfigMap, so wait for it. If it is missing, this reconcile is creating it.
        if (InvalidSpec.Of(view).Count > 0 || view.ConfigMap is not { Metadata.Uid: not null })
        {
            return RuleResult.Nothing;
        }

        var values = findValues(view).ToList();
        var result = values.Find(value => value.FindTest(view)?.Run is not null) is { } running
            ? new CanaryEvaluator(view, running).Evaluate()
            : BeginNext(view, values);
        var refusals = values.Select(value => value.Refuse(view) ?? ReportUnaccepted(view, value));
        return result with { Refusals = [.. refusals.OfType<Refusal>()] };
    }

    /// <summary>
    /// Reports a new setting that no server has accepted in time. Retries continue, because a server gives the same
    /// error for a certificate file that has not arrived yet as for an unusable one.
    /// </summary>
    static Refusal? ReportUnaccepted(ClusterView view, NewValue value) =>
        view.Observation.At - value.FindTest(view)?.UnappliedSince > AcceptTimeout
            ? new Refusal(
                "ChangeNotTaken",
                $"{value.Field}: no server has taken this value within {AcceptTimeout.TotalMinutes} minutes. "
                + "Servers keep the former value, and the operator keeps trying. The log of the server that tries it "
                + "says why: correct or revert the value")
            : null;

    /// <summary>
    /// Returns a wait that lasts while one server tests a new setting. It blocks master handovers, which could promote
    /// that server.
    /// </summary>
    internal static Wait WaitFor(ClusterView view, NewValue value, CanaryTestRun run)
    {
        var age = (view.Observation.At - run.Since).Duration();
        var requeueAfter = view.IntervalAfter(age + value.ObservationPeriod);
        return CanaryWait(value, $"{run.Pod} tries {value.Field} before other servers get it", requeueAfter);
    }

    static Wait CanaryWait(NewValue value, string message, TimeSpan requeueAfter) =>
        new Wait("TryingChange", message, requeueAfter) { BlocksReady = value.BlocksReady };

    static RuleResult BeginNext(ClusterView view, List<NewValue> values)
    {
        // A field's test record is dropped once its value is in the startup files or has left the spec.
        var records = CanaryAnnotation.Of(view);
        var kept = new CanaryAnnotation(
        [
            .. from test in records.Tests
               where values.Exists(value => value.Field == test.Field)
               select test with { Run = null },
        ]);
        var due = values.FindAll(value => value.IsDue && value.Refuse(view) is null && !value.IsProven(view));
        foreach (var value in due)
        {
            if (CanarySelector.For(view, value) is { } server)
            {
                return Begin(view, kept, value, server);
            }
        }

        return new RuleResult(
            kept.Text == records.Text ? [] : [RecordCanaries.Of(view, kept, "forget the canary tests that are over")],
            [.. due.Take(1).Select(WaitForServer)],
            []);
    }

    static RuleResult Begin(ClusterView view, CanaryAnnotation records, NewValue value, Member server)
    {
        var (pod, info) = (server.Pod, server.Server.Info);
        var run = new CanaryTestRun(
            pod.Name, pod.Uid, info.RunId, pod.Restarts, server.Server.IsInSync, view.Observation.At)
        {
            NodeReadySince = view.Observation.FindNode(pod.NodeName)?.ReadySince,
        };
        var earlier = value.FindTest(view) ?? new CanaryTest(value.Field, value.Fingerprint, PassedOn: []);
        var test = earlier with { Run = run, Failure = null };
        var step = StartCanary.Of(view, records.With(test), value, server);
        return new RuleResult([step], [WaitFor(view, value, run)], []);
    }

    static Wait WaitForServer(NewValue value)
    {
        var message = $"{value.Field} is tried on a replica first, as soon as one answers and its master works; "
            + "with spec.replicasPerShard 0 a master tries it";
        return CanaryWait(value, message, TimeSpan.FromSeconds(1)) with { IsLocal = true };
    }
}
