using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Replaces pods that began with a certificate that has been corrected since. A server that crashed would wait up to
/// five minutes for its next start. One that runs, and with which no handshake succeeds, would never read the new file.
/// </summary>
public static class ReplaceLockedOutPods
{
    public static RuleResult Plan(ClusterView view)
    {
        if (TlsState.Of(view) is not { Config: { Settings: { } settings } config, HasJustChanged: true } tls
            || tls.Stored.RootsOf(settings.Authorities) is null
            || tls.Stored.Ids.All(id => id == settings.Certificate))
        {
            return RuleResult.Nothing;
        }

        const string Reason = "it does not answer, and began with another certificate";
        return RuleResult.Of(
        [
            .. from shard in RollState.Of(view).Shards
               from pod in shard.Pods
               where pod is { Server: null, IsTerminating: false } && pod.Pod.Metadata.CreationTimestamp < config.Since
               where HasNothingToLose(view, shard, pod)
               select RollSteps.Replace(view, shard, pod) with { Reason = Reason },
        ]);
    }

    /// <summary>
    /// In a cluster that was formed, only a server that has ended, and whose files stay, is given up.
    /// </summary>
    static bool HasNothingToLose(ClusterView view, ShardRoll shard, PodObservation pod) =>
        view.Observation.WasFormed || MemberNote.ReadAll(shard.Set).Count > 0
            ? pod.HasEnded && view.Members.Count == 0 && view.Spec is { Storage: not null, Update.Paused: false }
            : pod.HasEnded || pod.FailsHandshake;
}
