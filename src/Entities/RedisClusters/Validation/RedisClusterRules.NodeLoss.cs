namespace Slotwise.Entities.Validation;

public static partial class RedisClusterRules
{
    static IEnumerable<ValidationRule> NodeLoss() =>
    [
        new()
        {
            Id = "node-loss-replicas",
            Path = "spec",
            Cel = "!has(self.recovery) || !has(self.recovery.nodeLoss) || self.recovery.nodeLoss != 'Fast' "
                + "|| self.replicasPerShard > 0",
            Message = "recovery.nodeLoss Fast needs a replica that can take over: "
                + "raise replicasPerShard, or remove nodeLoss",
            FieldPath = ".recovery.nodeLoss",
            Check = cluster => When(
                cluster.Spec is { FencesMasters: true, ReplicasPerShard: 0 }, "spec.recovery.nodeLoss", "Fast"),
        },
        new()
        {
            Id = "node-loss-settings",
            Path = "spec",
            Cel = null,
            Message = "recovery.nodeLoss Fast sets min-replicas-to-write, min-replicas-max-lag and "
                + "repl-ping-replica-period itself: remove them from config, or remove nodeLoss",
            Check = cluster => Keys(cluster, key => cluster.Spec.FencesMasters
                && key is "min-replicas-to-write" or "min-replicas-max-lag" or "repl-ping-replica-period"),
        },
    ];
}
