namespace Slotwise.Entities.Validation;

/// <summary>Validates a RedisRestore. Its source follows the rules of <c>spec.restoreFrom</c>.</summary>
public static class RedisRestoreRules
{
    /// <param name="own">The target cluster's <c>spec.backup.store</c>, or null if it has none.</param>
    public static IEnumerable<FieldError> Check(RedisRestoreSpec spec, BackupStore? own)
    {
        var noStore = $"RedisCluster {spec.Cluster} has no spec.backup.store";
        if (own is null && spec is { Mode: RestoreMode.Exact, DryRun: not true })
        {
            yield return new("spec.mode", "Exact", $"makes a backup first, and {noStore}: set that");
        }

        if (own is null && spec.From is { Backup: null, Store: null })
        {
            yield return new("spec.from.store", "", $"{noStore}: name a store, or a RedisBackup");
        }

        if (spec.Keys is [])
        {
            yield return new("spec.keys", "[]", "chooses no key: add a pattern, or remove the field for all keys");
        }

        if (spec is { Keys: not null, Slots: { } slots })
        {
            yield return new("spec.slots", slots, "cannot be combined with spec.keys: remove one of them");
        }

        var source = spec.ToRestoreFrom(own);
        var errors = BackupRules.Check(new RedisClusterSpec { Shards = 1, Image = "", RestoreFrom = source });
        errors = errors.Concat(RestoreRules.CheckPatterns("spec.except", spec.Except));
        foreach (var error in FieldRanges.Check("spec.restoreFrom", source).Concat(errors))
        {
            yield return error with { Field = Rename(error.Field) };
        }
    }

    /// <summary>Replaces the field paths of <c>spec.restoreFrom</c> with those of a RedisRestore.</summary>
    public static string Rename(string text) => text
        .Replace("spec.restoreFrom.keys", "spec.keys", StringComparison.Ordinal)
        .Replace("spec.restoreFrom", "spec.from", StringComparison.Ordinal);
}
