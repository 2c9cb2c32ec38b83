using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>The names of all selected keys in some slots of a master, at one replication offset.</summary>
sealed record SlotListing(long Offset, IReadOnlyDictionary<int, byte[][]> Keys)
{
    /// <summary>The limit for CLUSTER GETKEYSINSLOT. Slots this large are not listed, as that blocks Redis.</summary>
    public const int MaxKeys = 20_000;

    const int MaxSlots = 512;

    /// <summary>Lists, in one MULTI, the selected keys of the first batch of slots, except migrating slots.</summary>
    /// <returns>Null if a slot has too many keys.</returns>
    public static SlotListing? Read(SourceMaster master, SlotSet slots, CancellationToken token)
    {
        var chosen = Choose(master.Server, slots, token);
        var lists = chosen.Select(slot => ClusterCommands.GetKeysInSlot(slot, MaxKeys));
        RedisCommand[] transaction = [new("MULTI"), Shard.Replication, ClusterCommands.Nodes, .. lists, new("EXEC")];
        var replies = master.Server.Send(transaction, token)[^1].Items.ToArray();
        if (replies is [] || replies.Any(list => list.IsError || list.Items.Length == MaxKeys))
        {
            return null;
        }

        var settled = SourceMaster.SettledSlots(ClusterCommands.Nodes.Read(replies[1]).Myself!);
        var names = replies.Skip(2).Select(list => Array.FindAll(NamesIn(list), key => master.Choice.Matches(key)));
        var keys = chosen.Zip(names).Where(slot => settled.Contains(slot.First));
        return new SlotListing(master.OffsetOf(Shard.Replication.Read(replies[0])), keys.ToDictionary());
    }

    static byte[][] NamesIn(RespValue list) =>
        [.. list.Items.ToArray().Where(key => !FollowKeys.IsOwn(key.Bytes)).Select(key => key.Bytes.ToArray())];

    static List<int> Choose(Server server, SlotSet slots, CancellationToken token)
    {
        var counts = server.Send([.. slots.Take(MaxSlots).Select(ClusterCommands.CountKeysInSlot)], token);
        var chosen = new List<int>();
        var keys = 0L;
        foreach (var (slot, reply) in slots.Zip(counts).TakeWhile(_ => keys < MaxKeys))
        {
            chosen.Add(slot);
            keys += reply.TryGetInteger(out var count) ? count : MaxKeys;
        }

        return chosen;
    }
}
