namespace Slotwise.Redis.SlotMoves;

/// <summary>Commands for the servers' native slot migrations.</summary>
public static class SlotJobCommands
{
    /// <summary>Detects the supported migration method from the commands, as version numbers are unreliable.</summary>
    public static RedisCommand<SlotMoveMethod> Method { get; } = new(ReadMethod, "COMMAND", "INFO", "cluster|migrateslots", "cluster|migration");

    /// <summary>Lists this server's running and finished jobs (Valkey 9.0).</summary>
    public static RedisCommand<IReadOnlyList<SlotMoveJob>> ValkeyJobs { get; } = new(reply => ReadAll(reply, ReadValkeyJob), "CLUSTER", "GETSLOTMIGRATIONS");

    /// <summary>Lists this server's running and finished tasks (Redis 8.4).</summary>
    public static RedisCommand<IReadOnlyList<SlotMoveJob>> RedisTasks { get; } = new(reply => ReadAll(reply, ReadRedisTask), "CLUSTER", "MIGRATION", "STATUS", "ALL");

    /// <summary>Cancels all jobs of the source, or replies <c>No migrations ongoing</c> (Valkey 9.0).</summary>
    public static RedisCommand<string> CancelValkeyJobs { get; } =
        new(Replies.Status, "CLUSTER", "CANCELSLOTMIGRATIONS");

    /// <summary>
    /// Cancels a task and returns a count (Redis 8.4). Send it to the target, which retries if only the source cancels.
    /// </summary>
    public static RedisCommand<long> CancelRedisTask(string id) => new(Replies.Integer, "CLUSTER", "MIGRATION", "CANCEL", "ID", id);

    /// <summary>
    /// Aborts all imports on their target, and returns a count. Only the target can do that safely: a Valkey source
    /// that cancels a job takes writes again, even if the target is just taking over the slots.
    /// </summary>
    public static RedisCommand<long> AbortImports(SlotMoveMethod method) => method == SlotMoveMethod.ValkeyJob
        ? new(Replies.Integer, "CLIENT", "KILL", "FLAGS", "i")
        : new(Replies.Integer, "CLUSTER", "MIGRATION", "CANCEL", "ALL");

    /// <summary>Starts one job on the source for one or more slots, or fails for all (Valkey 9.0).</summary>
    public static RedisCommand<string> StartValkeyJob(SlotSet slots, NodeId target) =>
        new(Replies.Status, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", .. RangeBounds(slots), "NODE", target]);

    /// <summary>Starts a task on the target for one or more slots of one owner. Returns its ID (Redis 8.4).</summary>
    public static RedisCommand<string> StartRedisTask(SlotSet slots) =>
        new(Replies.Text, ["CLUSTER", "MIGRATION", "IMPORT", .. RangeBounds(slots)]);

    /// <summary>
    /// Starts the import of a slot and cancels it at once, so that replicas remember it as the last task (Redis 8.4).
    /// </summary>
    public static IReadOnlyList<RedisCommand> ReplaceLastRedisTask(int slot) =>
        [StartRedisTask(SlotSet.Of(slot)), new("CLUSTER", "MIGRATION", "CANCEL", "ALL")];

    static IEnumerable<RedisArgument> RangeBounds(SlotSet slots)
    {
        ArgumentOutOfRangeException.ThrowIfZero(slots.Count, nameof(slots));
        return ClusterCommands.RangeBounds(slots);
    }

    static SlotMoveMethod ReadMethod(RespValue reply) => reply.Items switch
    {
        [{ IsNull: false }, _] => SlotMoveMethod.ValkeyJob,
        [_, { IsNull: false }] => SlotMoveMethod.RedisTask,
        _ => SlotMoveMethod.SetSlot,
    };

    static SlotMoveJob[] ReadAll(RespValue reply, Func<RespValue, SlotMoveJob> read) =>
        [.. reply.Items.ToArray().Select(read)];

    static SlotMoveJob ReadValkeyJob(RespValue job) => new(
        Text(job, "name"),
        SlotMoveMethod.ValkeyJob,
        Text(job, "operation") == "EXPORT",
        SlotSet.Parse(Text(job, "slot_ranges")),
        Node(job, "source_node"),
        Node(job, "target_node"),
        Text(job, "state") switch
        {
            "success" => SlotMoveJobState.Done,
            "failed" => SlotMoveJobState.Failed,
            "cancelled" => SlotMoveJobState.Cancelled,
            _ => SlotMoveJobState.InProgress,
        },
        Text(job, "message") is { Length: > 0 } message ? message : Text(job, "state"),
        Number(job, "last_update_time") is { } seconds and > 0 ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null);

    static SlotMoveJob ReadRedisTask(RespValue task) => new(
        Text(task, "id"),
        SlotMoveMethod.RedisTask,
        Text(task, "operation") == "migrate",
        SlotSet.Parse(Text(task, "slots")),
        Node(task, "source"),
        Node(task, "dest"),
        Text(task, "state") switch
        {
            "completed" => SlotMoveJobState.Done,
            "failed" => SlotMoveJobState.Failed,
            "canceled" when WasCancelledByPause(task) => SlotMoveJobState.Failed,
            "canceled" => SlotMoveJobState.Cancelled,
            _ => SlotMoveJobState.InProgress,
        },
        Text(task, "last_error") is { Length: > 0 } error ? error : Text(task, "state"),
        Time(task, "end_time") ?? Time(task, "start_time") ?? Time(task, "create_time"))
    {
        WasCancelledByPause = WasCancelledByPause(task),
    };

    static bool WasCancelledByPause(RespValue task) => Text(task, "state") == "canceled"
        && Text(task, "last_error").Contains("client pause", StringComparison.Ordinal);

    static string Text(RespValue map, string field) => map.TryGetEntry(field, out var value) ? value.AsText() ?? "" : "";

    static long? Number(RespValue map, string field) => map.TryGetEntry(field, out var value) && value.TryGetInteger(out var number) ? number : null;

    static DateTimeOffset? Time(RespValue map, string field) =>
        Number(map, field) is { } milliseconds and > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds) : null;

    static NodeId? Node(RespValue map, string field) => NodeId.TryParse(Text(map, field), out var id) ? id : null;
}
