using Slotwise.Data.Servers;

namespace Slotwise.Data;

/// <summary>Calls for work that has a thread of its own.</summary>
static class Blocking
{
    /// <summary>A cut network gives no sign, so silence has to.</summary>
    public static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);

    public static T Await<T>(this Task<T> task) => task.GetAwaiter().GetResult();

    public static void Await(this Task task) => task.GetAwaiter().GetResult();

    public static void Sleep(this IPorts ports, TimeSpan time, CancellationToken token)
    {
        ports.Rest(time, token);
        token.ThrowIfCancellationRequested();
    }

    public static Server Connect(this IPorts ports, ServerAddress address, CancellationToken token) =>
        Server.ConnectAsync(address, ports, token).Await();

    /// <summary>An error is a reply like any other here.</summary>
    public static IReadOnlyList<RespValue> Send(this Server server, RedisCommand[] commands, CancellationToken token) =>
        server.SendAsync(commands, AnswerWithin, token).Await();

    /// <summary>Services word the refusal of a command in many ways, but only with these codes.</summary>
    public static bool IsForbidden(this RespValue reply) => reply.ErrorCode is "ERR" or "NOPERM";

    public static RespValue Run(this Server server, RedisCommand command, CancellationToken token) =>
        server.Check(command.Name, server.Send([command], token)[0]);

    public static T Ask<T>(this Server server, RedisCommand<T> command, CancellationToken token) =>
        command.Read(server.Run(command, token));

    public static long CountKeys(this Server server, SlotSet slots, CancellationToken token) =>
        server.CountKeysOfEach(slots, token).Sum();

    public static long[] CountKeysOfEach(this Server server, SlotSet slots, CancellationToken token) =>
    [
        .. server.Send([.. slots.Select(ClusterCommands.CountKeysInSlot)], token)
            .Select(reply => server.Check("CLUSTER COUNTKEYSINSLOT", reply).TryGetInteger(out var count) ? count : 0),
    ];

    /// <summary>The server's keys in portions, without the notes of followers. A key may come twice.</summary>
    public static IEnumerable<byte[][]> ScanKeys(this Server server, int count, CancellationToken token)
    {
        var cursor = "0";
        do
        {
            (cursor, var keys) = server.Ask(ModuleCommands.Scan(cursor, count), token);
            yield return [.. keys.Where(key => !FollowKeys.IsOwn(key.Bytes)).Select(key => key.Bytes.ToArray())];
        }
        while (cursor != "0");
    }
}
