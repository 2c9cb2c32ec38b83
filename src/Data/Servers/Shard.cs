namespace Slotwise.Data.Servers;

/// <summary>A master with slots, its own line of CLUSTER NODES, and its responding replicas.</summary>
sealed record Shard(Server Master, ClusterNode Node, IReadOnlyList<Server> Replicas)
{
    public static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    public static bool HasOpenSlots(ClusterNode node) => node.Migrating.Count + node.Importing.Count > 0;

    /// <summary>Throws if the master has lost its role or a slot, even temporarily.</summary>
    public async Task AssertUnchangedAsync(CancellationToken token)
    {
        var now = (await Master.QueryAsync(ClusterCommands.Nodes, token)).Myself!;
        if (!now.IsMaster || now.Slots != Node.Slots || now.ConfigEpoch != Node.ConfigEpoch || HasOpenSlots(now))
        {
            throw new TransferException(
                Failure.Interrupted,
                $"the role or slots of {Master} have changed: try again when the cluster is Ready");
        }
    }

    /// <summary>Waits until a replica reaches the master's current offset. Returns false on a timeout.</summary>
    public async Task<bool> TryCatchUpAsync(Server replica, TimeSpan timeout, CancellationToken token)
    {
        var goal = await Master.QueryAsync(Replication, token);
        var platform = Master.Platform;
        for (var deadline = platform.Now + timeout;
            platform.Now < deadline;
            await platform.DelayAsync(PollInterval, token))
        {
            var has = await replica.QueryAsync(Replication, token);
            if (has.IsMasterLinkUp && has.ReplicationId == goal.ReplicationId && has.ReplicaOffset >= goal.MasterOffset)
            {
                return true;
            }

            await AssertUnchangedAsync(token);
        }

        return false;
    }
}
