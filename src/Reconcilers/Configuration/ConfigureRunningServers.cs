using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Sets directives that have passed their canary test on running servers, and restores a <c>cluster-node-timeout</c>
/// that was raised to move a large key.
/// </summary>
public static class ConfigureRunningServers
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of([.. RestoreTimeout(view), .. SetDirectives(view)]);

    /// <summary>
    /// Restores <c>cluster-node-timeout</c> if an operator died while it was raised to move a large key. Until then,
    /// servers detect failures late.
    /// </summary>
    static IEnumerable<IStep> RestoreTimeout(ClusterView view)
    {
        var raised = view.Observation.Objects.StatefulSets.FirstOrDefault(set =>
            view.IsOurs(set) && RaisedTimeout.Annotation.Read(set) is not null);
        if (raised is not null && view.Members.Count > 0)
        {
            yield return new RestoreNodeTimeout(
                ObjectReference.Of(raised),
                [.. view.Members.Select(member => member.Reference)],
                AreAllResponsive: view.Unreachable.Count == 0);
        }
    }

    static IEnumerable<IStep> SetDirectives(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0)
        {
            yield break;
        }

        // What CONFIG SET reveals is recorded on the ConfigMap. If that is missing, this reconcile is creating it.
        var config = ConfigState.Of(view);
        if (config.Map is not { Metadata.Uid: not null } live)
        {
            yield break;
        }

        var map = ObjectReference.Of(live);
        var removed = view.Observation.WasFormed ? config.RemovedWithoutDefault() : [];
        if (removed.Count > 0)
        {
            yield return new RecordDirectives(
                map,
                config.Learned.WithRemoved(removed),
                $"{string.Join(", ", removed)} goes back to its default, which servers know only when they start");
            yield break;
        }

        var changes = NewDirectives.Of(view).Changes();
        if (changes.Count > 0)
        {
            yield return new ConfigureServers(changes, map, config.Learned);
        }
    }
}
