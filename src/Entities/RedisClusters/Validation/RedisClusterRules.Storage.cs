namespace Slotwise.Entities.Validation;

public static partial class RedisClusterRules
{
    static IEnumerable<ValidationRule> Storage() =>
    [
        new()
        {
            Id = "storage-presence",

            // At the root, as only the status shows whether volumes are still being added, which can be reverted.
            Path = "",
            Cel = "has(self.spec.storage) || !has(oldSelf.spec.storage) "
                + "|| (has(self.status) && !has(self.status.volumeSize))",
            Message = "storage cannot be removed once every server has a volume: put it back. "
                + "To keep keys in memory alone, make a new RedisCluster and move them by its spec.follow.cluster",
            FieldPath = ".spec.storage",
            CheckChange = (spec, hasVolumes) => When(hasVolumes && spec.Storage is null, "spec.storage", "absent"),
        },
    ];
}
