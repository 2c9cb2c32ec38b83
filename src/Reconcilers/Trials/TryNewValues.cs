using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Trials;

/// <summary>
/// Has every new value prove itself on one server before a second server gets it (law 14). A trial is noted before the
/// server gets the value, so the next operator knows what ended that server. <see cref="TrialJudge"/> decides how a
/// trial ends.
/// </summary>
/// <remarks>
/// A value that servers read only when they start is not tried here. It stands in the pod template, and the first pod
/// of that template is its trial.
/// </remarks>
public static class TryNewValues
{
    /// <summary>Kubelets mostly bring the files of a certificate within two minutes.</summary>
    static readonly TimeSpan TakenWithin = TimeSpan.FromMinutes(5);

    /// <param name="view">The cluster.</param>
    /// <param name="findValues">The new values of all kinds, in the order in which they are tried.</param>
    public static RuleResult Plan(ClusterView view, Func<ClusterView, IEnumerable<NewValue>> findValues)
    {
        // Trials are noted on the ConfigMap. Where it is missing, this very pass creates it.
        if (InvalidSpec.Of(view).Count > 0 || view.ConfigMap is not { Metadata.Uid: not null })
        {
            return RuleResult.Nothing;
        }

        var values = findValues(view).ToList();
        var result = values.Find(value => value.FindTrial(view)?.Run is not null) is { } running
            ? new TrialJudge(view, running).Judge()
            : BeginNext(view, values);
        var refusals = values.Select(value => value.Refuse(view) ?? ReportUntaken(view, value));
        return result with { Refusals = [.. refusals.OfType<Refusal>()] };
    }

    /// <summary>A server says the same of a file that it lacks and of one that it cannot use, so tries go on.</summary>
    static Refusal? ReportUntaken(ClusterView view, NewValue value) =>
        view.Observation.At - value.FindTrial(view)?.UntakenSince > TakenWithin
            ? new Refusal(
                "ChangeNotTaken",
                $"{value.Field}: no server has taken this value within {TakenWithin.TotalMinutes} minutes. "
                + "Servers keep the former value, and the operator keeps trying. The log of the server that tries it "
                + "says why: correct the value, or take it back")
            : null;

    /// <summary>The wait for a running trial. It holds back handovers, which could promote its server.</summary>
    internal static Wait WaitFor(ClusterView view, NewValue value, TrialRun run)
    {
        var age = (view.Observation.At - run.Since).Duration();
        var lookAgain = view.IntervalAfter(age + value.Watch);
        return Trying(value, $"{run.Pod} tries {value.Field} before other servers get it", lookAgain);
    }

    static Wait Trying(NewValue value, string message, TimeSpan lookAgain) =>
        new Wait("TryingChange", message, lookAgain) { HoldsReady = value.HoldsReady };

    static RuleResult BeginNext(ClusterView view, List<NewValue> values)
    {
        // The trial of a field is forgotten when its value is in the files, or has left the spec.
        var notes = TrialNotes.Of(view);
        var kept = new TrialNotes(
        [
            .. from trial in notes.Trials
               where values.Exists(value => value.Field == trial.Field)
               select trial with { Run = null },
        ]);
        var due = values.FindAll(value => value.IsDue && value.Refuse(view) is null && !value.IsProven(view));
        foreach (var value in due)
        {
            if (FirstServer.For(view, value) is { } first)
            {
                return Begin(view, kept, value, first);
            }
        }

        return new RuleResult(
            kept.Text == notes.Text ? [] : [NoteTrials.Of(view, kept, "forget the canary tests that are over")],
            [.. due.Take(1).Select(WaitForServer)],
            []);
    }

    static RuleResult Begin(ClusterView view, TrialNotes notes, NewValue value, Member first)
    {
        var (pod, info) = (first.Pod, first.Server.Info);
        var run = new TrialRun(pod.Name, pod.Uid, info.RunId, pod.Restarts, first.Server.IsInSync, view.Observation.At)
        {
            HostReadySince = view.Observation.Host(pod.Host)?.ReadySince,
        };
        var earlier = value.FindTrial(view) ?? new Trial(value.Field, value.Fingerprint, PassedOn: []);
        var trial = earlier with { Run = run, Failure = null };
        var step = GiveValue.Of(view, notes.With(trial), value, first);
        return new RuleResult([step], [WaitFor(view, value, run)], []);
    }

    static Wait WaitForServer(NewValue value)
    {
        var message = $"{value.Field} is tried on a replica first, as soon as one answers and its master works; "
            + "with spec.replicasPerShard 0 a master tries it";
        return Trying(value, message, TimeSpan.FromSeconds(1)) with { IsLocal = true };
    }
}
