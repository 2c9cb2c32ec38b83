using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Lifts the target's limits for buffers while a large key arrives. <c>maxmemory-clients</c> would close the source's
/// connection, and the replicas' output buffer limit would disconnect them just when the key has left the source.
/// <see cref="MoveMemory"/> has admitted these buffers.
/// </summary>
/// <remarks>
/// A reconcile restores the limits if the round ends early. It also restores a <c>maxmemory-clients</c> of the user. A
/// limit set by the operator's <c>MemoryGuard</c> returns at once, but it admits every key that fits into memory.
/// </remarks>
sealed class TargetLimits(IRedisSession target)
{
    const string OutputBuffers = "client-output-buffer-limit";

    /// <summary>A key above this size may exceed the limits of a small server. No batch of smaller keys does.</summary>
    const long LargeKey = 4 << 20;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    static readonly RedisCommand<IReadOnlyDictionary<string, string>> Get = ServerCommands.ConfigGet(OutputBuffers);

    static readonly RedisCommand[] Lift =
    [
        Get,
        ServerCommands.ConfigSet("maxmemory-clients", "0"),
        ServerCommands.ConfigSet(OutputBuffers, "replica 0 0 0"),
    ];

    string? _original;

    public async Task LiftForAsync(IReadOnlyList<ListedSlot> batches, CancellationToken cancellationToken)
    {
        if (batches.Any(batch => batch.Keys.Any(key => key.Bytes > LargeKey)))
        {
            var replies = await target.ExecuteAsync(Lift, ReplyTimeout, cancellationToken);
            _original ??= Get.Read(replies[0]).GetValueOrDefault(OutputBuffers);
        }
    }

    /// <summary>Restores the output buffer limits, once the replicas have the key.</summary>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        if (_original is { } original)
        {
            _original = null;
            await target.ExecuteAsync(
                [ServerCommands.ConfigSet(OutputBuffers, original)], ReplyTimeout, cancellationToken);
        }
    }
}
