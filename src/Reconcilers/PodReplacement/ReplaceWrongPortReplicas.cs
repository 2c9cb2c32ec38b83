using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Replaces a replica that replicates from the wrong port after TLS was switched on or off. A replica picks the port
/// only when its master announces a new one, so it keeps the old port if it was switched later, as after a restart.
/// Once broken, that link never reconnects, and Valkey has no command that makes the replica pick again.
/// </summary>
public static class ReplaceWrongPortReplicas
{
    /// <summary>How long replicas get after a TLS switch or a restart to learn the new ports by gossip.</summary>
    static readonly TimeSpan GossipGracePeriod = TimeSpan.FromSeconds(30);

    public static RuleResult Plan(ClusterView view)
    {
        if (TlsState.Of(view) is not { Config: { } config, IsUniform: true } tls
            || view.Members.FirstOrDefault(TlsState.ReplicatesFromWrongPort) is not { } replica
            || TlsState.IsEncrypted(replica) != tls.StartsEncrypted
            || RolloutState.Of(view).Find(replica.Shard) is not { } shard)
        {
            return RuleResult.Nothing;
        }

        var reason = $"{replica} still copies from port {replica.Server.Info.MasterPort}";
        var isOverdue = view.Observation.At - config.Since > GossipGracePeriod;
        if (isOverdue && view.Spec.Update.Paused)
        {
            return RuleResult.Refuse(
                "UpdatePaused", $"{reason}. Its pod is replaced when spec.update.paused is false");
        }

        var isClusterStable = view is { IsFormed: true, AllAgreeOnRoles: true, Unreachable.Count: 0 }
            && view.Members.All(member => !member.Pod.IsTerminating)
            && view.Members.All(member => member.Pod.IsServerReady || TlsState.ReplicatesFromWrongPort(member))
            && view.ShortestUptime > GossipGracePeriod;
        var mayHaveDamagedAof = view.MembersOf(replica.Shard).Any(member => AofRepair.IsDue(view, member));
        var mayBeLastCopy = replica.Server.HoldsKeys && view.MasterOf(replica.Shard)?.Server.HoldsKeys != true;
        var isDue = isClusterStable && isOverdue && !mayHaveDamagedAof && !mayBeLastCopy;
        return new RuleResult(
            isDue ? [RolloutSteps.Replace(view, shard, replica.Pod) with { Reason = reason }] : [],
            [new Wait("Encrypting", reason, TimeSpan.FromSeconds(1))],
            []);
    }
}
