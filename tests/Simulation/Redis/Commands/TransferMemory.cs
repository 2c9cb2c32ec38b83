using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Redis.Commands;

/// <summary>
/// The temporary copies of a key that moves, as measured on real servers. The kernel kills a server whose copies
/// exceed its container's limit.
/// </summary>
static class TransferMemory
{
    /// <summary>The bytes of each field of a hash. A migration job sends 64 fields in one command.</summary>
    public const int FieldBytes = 1000;

    /// <summary>Whether the source of a MIGRATE survives the dump and the command that contains it.</summary>
    public static bool Send(ServerProcess source, long bytes) => Hold(source, 2 * bytes);

    /// <summary>Whether the target survives a key. Its replicas get the key too.</summary>
    public static bool Receive(ServerProcess target, string key, StoredValue value, bool isJob)
    {
        var command = isJob && ServerModule.TypeOf(key) == "hash" ? 64 * FieldBytes : value.Size;
        var replicas = target.Replication.Replicas.Select(link => link.Replica).Where(one => one.IsRunning).ToList();
        if (!Hold(target, value.Size + ((target.Config.AppendsOnly ? 3 : 2) * command)))
        {
            return false;
        }

        replicas.ForEach(replica => Hold(replica, value.Size + ((replica.Config.AppendsOnly ? 4 : 2) * command)));
        return true;
    }

    static bool Hold(ServerProcess server, long bytes)
    {
        if (bytes > 0 && ServerMemory.Used(server) + bytes > server.World.MemoryLimitOf(server))
        {
            server.ExhaustMemory();
        }

        return server.IsRunning;
    }
}
