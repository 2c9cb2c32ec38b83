namespace Slotwise.Reconcilers.Objects;

/// <summary>Builds the restore commands that status messages suggest, quoted for a shell.</summary>
public static class RestoreCommands
{
    /// <summary>Returns the CLI options that select the spec's keys, each after a space; empty for all keys.</summary>
    public static string KeyOptionsOf(RedisRestoreSpec spec) =>
        (spec.Slots is { } slots ? $" --slots {SlotSet.Parse(slots)}" : Repeat("--keys", spec.Keys))
        + Repeat("--except", spec.Except);

    /// <summary>Returns the CLI command for a restore in the mode Exact.</summary>
    /// <param name="id">The ID to restore; null for the newest backup or point in time.</param>
    public static string Exact(NamespacedName cluster, string? id, string keyOptions) =>
        $"{From(cluster, id)}{keyOptions} --mode Exact";

    public static string AfterLoss(NamespacedName cluster, SlotSet? slots) =>
        From(cluster, RedisRestoreSource.BeforeLoss) + (slots is { IsEmpty: false } ? $" --slots {slots}" : "");

    public static string Approve(NamespacedName restore, string approval) =>
        $"kubectl annotate redisrestore.redis.slotwise.dev {restore.Name} -n {restore.Namespace} --overwrite "
        + $"{RedisRestore.Approve}={approval}";

    static string From(NamespacedName cluster, string? id) =>
        $"slotwise restore {cluster.Name} -n {cluster.Namespace} {(id is null ? "--time latest" : $"--id {id}")}";

    static string Repeat(string option, IReadOnlyList<string>? patterns) =>
        string.Concat((patterns ?? []).Select(pattern => $" {option} {Quote(pattern)}"));

    static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
