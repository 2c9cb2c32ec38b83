using Slotwise.Data.Backups;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>A connection to one master of the source, and what that master said last.</summary>
sealed class SourceMaster(Server server, SourceShard shard, CancellationToken token) : IDisposable
{
    static readonly RedisCommand<RedisInfo> AllInfo = ServerCommands.Info();
    static readonly string[] Overheads =
    [
        "used_memory_startup", "mem_replication_backlog", "mem_clients_slaves", "mem_clients_normal", "mem_aof_buffer",
    ];

    public Server Server => server;

    public KeyChoice Choice => server.Address.Choice;

    /// <summary>The first database with keys that is not read; null if there is none.</summary>
    public int? OtherDatabase { get; private set; }

    /// <summary>Null unless keys would stay behind, and the user has not said that they may.</summary>
    public TransferException? MissingChoice => Choice.Database is null && OtherDatabase is { } other
        ? new(
            Failure.UnsupportedData,
            $"{server} has keys in database {other}, and a cluster has only database 0: set spec.follow.database to "
            + "the one that is to move, and the others stay behind")
        : null;

    /// <summary>Of the database that is read, whether they match a pattern or not.</summary>
    public long KeysInDatabase => Info.KeysByDatabase.GetValueOrDefault(Choice.SourceDatabase);

    public RedisInfo Info { get; private set; } = server.Info;

    /// <summary>The master had no write beyond the offset in <see cref="Info"/> before this time.</summary>
    public DateTimeOffset AskedAt { get; private set; }

    /// <summary>The slots that it owns, without those that are moving.</summary>
    public SlotSet Slots { get; private set; } = SlotSet.Full;

    /// <summary>The first slot that is moving away; null if none is.</summary>
    public int? OpenSlot { get; private set; }

    public bool IsInCluster { get; } = server.Info["cluster_enabled"] == "1";

    /// <summary>The replication id: offsets of one history can be compared.</summary>
    public string History => Info.ReplicationId ?? Info.RunId;

    /// <summary>What its keys and their tables take, without buffers.</summary>
    public long KeyMemory => Math.Max(0, Info.UsedMemory - Overheads.Sum(name => Info.Number(name)));

    public static SlotSet SettledSlots(ClusterNode node) =>
        node.Slots.Except(SlotSet.Of([.. node.Migrating.Select(open => open.Slot)]));

    public static SourceMaster Connect(SourceShard shard, IPorts ports, CancellationToken token)
    {
        var master = new SourceMaster(ports.Connect(shard.Master, token), shard, token);
        try
        {
            master.Look();
            return master.MissingChoice is { } problem ? throw problem : master;
        }
        catch (TransferException)
        {
            master.Dispose();
            throw;
        }
    }

    /// <summary>Asks again, and fails unless the server still leads.</summary>
    public void Look()
    {
        // The slots after the offset: a move that has deleted a key before that offset is seen.
        RedisCommand[] questions = IsInCluster ? [AllInfo, ClusterCommands.Nodes, ClusterCommands.Info] : [AllInfo];
        var at = server.Ports.Now;
        var replies = server.Send(questions, token).Zip(questions, (one, to) => server.Check(to.Name, one)).ToList();
        var info = AllInfo.Read(replies[0]);
        var node = IsInCluster ? ClusterCommands.Nodes.Read(replies[1]).Myself : null;
        if (!info.IsMaster || info.IsLoading
            || (IsInCluster && ($"{node?.Id}" != shard.Id || !ClusterCommands.Info.Read(replies[2]).IsOk)))
        {
            throw new TransferException(
                Failure.SourceUnreachable, $"{server} is no master, or does not serve yet: check the source");
        }

        Info = info;
        OtherDatabase = info.KeysByDatabase.Keys.Where(one => one != Choice.SourceDatabase).Min(one => (int?)one);
        AskedAt = at;
        OpenSlot = node?.Migrating is [var open, ..] ? open.Slot : null;
        Slots = node is null ? Slots : SettledSlots(node);
    }

    /// <summary>
    /// The last offset of a history that this master has too; null for a history that is not its own.
    /// </summary>
    public long? EndOf(string history) =>
        history == History ? Info.MasterOffset
        : history == Info["master_replid2"] ? Info.Number("second_repl_offset") - 1
        : null;

    /// <summary>The offset in an answer of this server, which has to be of the same history.</summary>
    public long OffsetOf(RedisInfo place) =>
        place.IsMaster && place.ReplicationId == History ? place.MasterOffset : throw FailedOver();

    public TransferException FailedOver() => new(Failure.Interrupted, $"{server} has failed over");

    /// <summary>A replica that has all that the master has now; null if there is none.</summary>
    public Server? FindReplica(IEnumerable<ServerAddress> replicas) =>
        replicas.Select(TryReplica).FirstOrDefault(replica => replica is not null);

    /// <summary>Whether it takes writes only with enough replicas, among which it would count a follower.</summary>
    public bool CountsReplicas() =>
        Info["min_slaves_good_slaves"] is not null
        && !(server.Send([ServerCommands.ConfigGet(WriteBar.Directive)], token)[0].Items is [_, var value]
            && value.TryGetInteger(out var least) && least >= WriteBar.Tentative);

    /// <summary>The chosen keys in portions. A key may come twice.</summary>
    public IEnumerable<byte[][]> ScanChosen() =>
        server.ScanKeys(1000, token).Select(keys => Array.FindAll(keys, key => Choice.Matches(key)));

    /// <summary>Counts only chosen keys.</summary>
    public long CountKeys(SlotSet slots)
    {
        if (Choice.HasPatterns
            || (IsInCluster && server.Send([ClusterCommands.CountKeysInSlot(0)], token)[0].IsForbidden()))
        {
            return ScanChosen().Sum(keys => keys.LongCount(key => slots.Contains(SlotHash.Of(key))));
        }

        return IsInCluster ? server.CountKeys(slots, token) : KeysInDatabase;
    }

    public void Dispose() => server.Dispose();

    Server? TryReplica(ServerAddress address)
    {
        Server? replica = null;
        try
        {
            replica = server.Ports.Connect(address, token);
            var suits = CopySources.IsExactCopy(replica.Info, Info) && replica.Info.ReplicationId == History;
            for (var tries = 0; suits && tries < 50; tries++, server.Ports.Sleep(TimeSpan.FromMilliseconds(20), token))
            {
                if (replica.Ask(Shard.Replication, token).ReplicaOffset >= Info.MasterOffset)
                {
                    return Interlocked.Exchange(ref replica, null);
                }
            }

            return null;
        }
        catch (TransferException)
        {
            return null;
        }
        finally
        {
            replica?.Dispose();
        }
    }
}
