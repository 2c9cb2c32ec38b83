using Slotwise.Data.Backups;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>A connection to one master of the source, with the state that it last reported.</summary>
sealed class SourceMaster(Server server, SourceShard shard, CancellationToken token) : IDisposable
{
    static readonly RedisCommand<RedisInfo> AllInfo = ServerCommands.Info();
    static readonly string[] Overheads =
    [
        "used_memory_startup", "mem_replication_backlog", "mem_clients_slaves", "mem_clients_normal", "mem_aof_buffer",
    ];

    public Server Server => server;

    public KeyChoice Choice => server.Address.Choice;

    /// <summary>The first database on this source master that has keys but is not being copied, or null.</summary>
    public int? OtherDatabase { get; private set; }

    /// <summary>The error if other databases have keys and the user has not selected one, or else null.</summary>
    public TransferException? MissingChoice => Choice.Database is null && OtherDatabase is { } other
        ? new(
            Failure.UnsupportedData,
            $"{server} has keys in database {other}, and a cluster has only database 0: set spec.follow.database to "
            + "the one to move; the others stay behind")
        : null;

    /// <summary>The number of keys in the selected database, regardless of patterns.</summary>
    public long KeysInDatabase => Info.KeysByDatabase.GetValueOrDefault(Choice.SourceDatabase);

    public RedisInfo Info { get; private set; } = server.Info;

    /// <summary>When this master was last polled. The offset in <see cref="Info"/> covers all earlier writes.</summary>
    public DateTimeOffset PolledAt { get; private set; }

    /// <summary>The hash slots that this source master owns, except those that are migrating away.</summary>
    public SlotSet Slots { get; private set; } = SlotSet.Full;

    /// <summary>The first hash slot that this source master is migrating to another, or null.</summary>
    public int? OpenSlot { get; private set; }

    public bool IsInCluster { get; } = server.Info["cluster_enabled"] == "1";

    /// <summary>The replication ID. Only offsets with the same ID can be compared.</summary>
    public string ReplicationId => Info.ReplicationId ?? Info.RunId;

    /// <summary>The memory that this source master uses for its keys and their tables, excluding buffers.</summary>
    public long KeyMemory => Math.Max(0, Info.UsedMemory - Overheads.Sum(name => Info.Number(name)));

    public static SlotSet SettledSlots(ClusterNode node) =>
        node.Slots.Except(SlotSet.Of([.. node.Migrating.Select(open => open.Slot)]));

    public static SourceMaster Connect(SourceShard shard, IPlatform platform, CancellationToken token)
    {
        var master = new SourceMaster(platform.Connect(shard.Master, token), shard, token);
        try
        {
            master.Poll();
            return master.MissingChoice is { } problem ? throw problem : master;
        }
        catch (TransferException)
        {
            master.Dispose();
            throw;
        }
    }

    /// <summary>Polls the server, and throws unless it is still a serving master.</summary>
    public void Poll()
    {
        // Send CLUSTER NODES after INFO, so it shows any slot migration that deleted a key before INFO's offset.
        RedisCommand[] commands = IsInCluster ? [AllInfo, ClusterCommands.Nodes, ClusterCommands.Info] : [AllInfo];
        var at = server.Platform.Now;
        var replies = server.Send(commands, token).Zip(commands, (one, to) => server.Check(to.Name, one)).ToList();
        var info = AllInfo.Read(replies[0]);
        var node = IsInCluster ? ClusterCommands.Nodes.Read(replies[1]).Myself : null;
        if (!info.IsMaster || info.IsLoading
            || (IsInCluster && ($"{node?.Id}" != shard.Id || !ClusterCommands.Info.Read(replies[2]).IsOk)))
        {
            throw new TransferException(
                Failure.SourceUnreachable, $"{server} is not a master, or is not serving yet: check the source");
        }

        Info = info;
        OtherDatabase = info.KeysByDatabase.Keys.Where(one => one != Choice.SourceDatabase).Min(one => (int?)one);
        PolledAt = at;
        OpenSlot = node?.Migrating is [var open, ..] ? open.Slot : null;
        Slots = node is null ? Slots : SettledSlots(node);
    }

    /// <summary>Returns this master's last offset under a replication ID, or null for an unknown ID.</summary>
    public long? LastOffsetOf(string replicationId) =>
        replicationId == ReplicationId ? Info.MasterOffset
        : replicationId == Info["master_replid2"] ? Info.Number("second_repl_offset") - 1
        : null;

    /// <summary>Returns the replication offset in an INFO reply of this master. Throws if it has failed over.</summary>
    public long OffsetOf(RedisInfo info) =>
        info.IsMaster && info.ReplicationId == ReplicationId ? info.MasterOffset : throw FailedOver();

    public TransferException FailedOver() => new(Failure.Interrupted, $"{server} has failed over");

    /// <summary>Connects to a replica that has caught up with this source master. Null if there is none.</summary>
    public Server? FindReplica(IEnumerable<ServerAddress> replicas) =>
        replicas.Select(TryReplica).FirstOrDefault(replica => replica is not null);

    /// <summary>
    /// Whether this source master uses min-replicas-to-write. It would count the follower's replication link as a real
    /// replica, which weakens that guarantee.
    /// </summary>
    public bool RequiresReplicas() =>
        Info["min_slaves_good_slaves"] is not null
        && !(server.Send([ServerCommands.ConfigGet(ReadOnlyMarker.Directive)], token)[0].Items is [_, var value]
            && value.TryGetInteger(out var least) && least >= ReadOnlyMarker.Tentative);

    /// <summary>Scans the selected keys in batches. A key may be returned twice.</summary>
    public IEnumerable<byte[][]> ScanChosen() =>
        server.ScanKeys(1000, token).Select(keys => Array.FindAll(keys, key => Choice.Matches(key)));

    /// <summary>Counts this master's keys in the given slots that are in the database and patterns to copy.</summary>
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
            replica = server.Platform.Connect(address, token);
            var isUsable =
                SnapshotSources.IsUsableReplica(replica.Info, Info) && replica.Info.ReplicationId == ReplicationId;
            for (var tries = 0;
                isUsable && tries < 50;
                tries++, server.Platform.Sleep(TimeSpan.FromMilliseconds(20), token))
            {
                if (replica.Query(Shard.Replication, token).ReplicaOffset >= Info.MasterOffset)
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
