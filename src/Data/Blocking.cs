using Slotwise.Data.Servers;

namespace Slotwise.Data;

/// <summary>Synchronous wrappers for code that runs on a dedicated thread.</summary>
static class Blocking
{
    /// <summary>The reply timeout, which is the only way to detect a network partition.</summary>
    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(10);

    public static T Await<T>(this Task<T> task) => task.GetAwaiter().GetResult();

    public static void Await(this Task task) => task.GetAwaiter().GetResult();

    public static void Sleep(this IPlatform platform, TimeSpan time, CancellationToken token)
    {
        platform.Wait(time, token);
        token.ThrowIfCancellationRequested();
    }

    public static Server Connect(this IPlatform platform, ServerAddress address, CancellationToken token) =>
        Server.ConnectAsync(address, platform, token).Await();

    /// <summary>Sends commands. Error replies are returned, not thrown.</summary>
    public static IReadOnlyList<RespValue> Send(this Server server, RedisCommand[] commands, CancellationToken token) =>
        server.SendAsync(commands, ReplyTimeout, token).Await();

    /// <summary>Whether a command was denied. Managed services vary the text, but use only these codes.</summary>
    public static bool IsForbidden(this RespValue reply) => reply.ErrorCode is "ERR" or "NOPERM";

    public static RespValue Run(this Server server, RedisCommand command, CancellationToken token) =>
        server.Check(command.Name, server.Send([command], token)[0]);

    public static T Query<T>(this Server server, RedisCommand<T> command, CancellationToken token) =>
        command.Read(server.Run(command, token));

    public static long CountKeys(this Server server, SlotSet slots, CancellationToken token) =>
        server.CountKeysOfEach(slots, token).Sum();

    public static long[] CountKeysOfEach(this Server server, SlotSet slots, CancellationToken token) =>
    [
        .. server.Send([.. slots.Select(ClusterCommands.CountKeysInSlot)], token)
            .Select(reply => server.Check("CLUSTER COUNTKEYSINSLOT", reply).TryGetInteger(out var count) ? count : 0),
    ];

    /// <summary>Scans the keys in batches, skipping the follower's own. A key may appear twice.</summary>
    public static IEnumerable<byte[][]> ScanKeys(this Server server, int count, CancellationToken token)
    {
        var cursor = "0";
        do
        {
            (cursor, var keys) = server.Query(ModuleCommands.Scan(cursor, count), token);
            yield return [.. keys.Where(key => !FollowKeys.IsOwn(key.Bytes)).Select(key => key.Bytes.ToArray())];
        }
        while (cursor != "0");
    }
}
