using Slotwise.Reconcilers.Steps;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Plan;

/// <summary>Warns of users and settings that were made by hand, and that the pods will lack after a change.</summary>
static class ManualChangeWarnings
{
    public static bool ChangesPods(Forecast forecast) => Stopped(forecast).Any() || AddsPods(forecast);

    /// <summary>Lists the warnings, given the cluster after and before the change, and the facts by pod.</summary>
    public static IEnumerable<string> Warn(
        Forecast forecast, ClusterView wanted, RedisCluster present, IReadOnlyDictionary<string, ServerFacts> facts)
    {
        var before = new ClusterView(wanted.Observation.WithResource(present));
        var stopped = Stopped(forecast).ToList();
        var changes = ManualUsers.Find(wanted, facts)
            .Concat(ManualSettings.Find(before, facts, wanted.Spec.Config.Keys));
        foreach (var change in changes.Where(change => AddsPods(forecast) || change.Pods.Intersect(stopped).Any()))
        {
            yield return $"Warning: {change.Problem}. Before this change, {change.Remedy}.";
        }

        var unknown = wanted.Members.Select(member => member.Pod.Name).Intersect(stopped)
            .Where(pod => facts.GetValueOrDefault(pod)?.Users is null)
            .ToList();
        if (unknown.Count > 0)
        {
            yield return $"The users of {Examination.Names(unknown)} could not be read, so it was not checked whether "
                + "a restart loses any.";
        }
    }

    static IEnumerable<string> Stopped(Forecast forecast) => forecast.Actions
        .Where(action => action.Kind is ActionKind.ReplacePod or ActionKind.RemovePods)
        .SelectMany(action => action.Pods);

    static bool AddsPods(Forecast forecast) => forecast.Actions.Any(NewPodDryRun.AddsPods);
}
