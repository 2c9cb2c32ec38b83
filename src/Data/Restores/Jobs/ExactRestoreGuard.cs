using System.Security.Cryptography;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Guards one attempt of a restore that replaces keys. Deletions, and the function libraries that mark the restore as
/// incomplete, go through these connections, which the next attempt kills. So if two pods run, only one can remove
/// those markers, and neither deletes a key without them.
/// </summary>
sealed class ExactRestoreGuard(ConnectedCluster cluster, CancellationToken token)
{
    static readonly TimeSpan ReplicationTimeout = TimeSpan.FromMinutes(5);

    readonly string _id = RandomNumberGenerator.GetHexString(16, lowercase: true);

    public async Task BeginAsync()
    {
        var servers = cluster.Shards.SelectMany(shard => shard.Replicas.Prepend(shard.Master)).ToList();
        var killOtherPods = new RedisCommand("CLIENT", "KILL", "USER", RestoreGrant.User);
        await Task.WhenAll(servers.Select(server => server.RunAsync(killOtherPods, token)));
        await Task.WhenAll(cluster.Masters.Select(MarkAsync));
        foreach (var server in servers)
        {
            await KillWaitingClientsAsync(server);
        }

        await AwaitReplicasAsync();
    }

    public async Task FinishAsync()
    {
        await AwaitReplicasAsync();
        await Task.WhenAll(cluster.Masters.Select(master => master.RunAsync(PartialRestoreMarker.Remove, token)));
        await AwaitReplicasAsync();
    }

    /// <summary>
    /// Before an Exact restore, kills blocked clients (flag b) and replicating standby clusters (flag S). The ACLs that
    /// lock clients out are only checked when a command starts, so a blocked client would still pop restored elements,
    /// and a standby would replicate a partial restore.
    /// </summary>
    async Task KillWaitingClientsAsync(Server server)
    {
        var clients = ListedClient.ReadAll(await server.RunAsync(new("CLIENT", "LIST"), token));
        await Task.WhenAll(
            from client in clients
            where client.Flags.AsSpan().ContainsAny('b', 'S') && !client.Flags.Contains('M', StringComparison.Ordinal)
            where !client.User.StartsWith("slotwise-", StringComparison.Ordinal)
            select server.RunAsync(new("CLIENT", "KILL", "ID", client.Id), token));
    }

    async Task MarkAsync(Server master)
    {
        const string Limit = "maxmemory";
        var replies = await master.SendAsync(PartialRestoreMarker.Begin(_id), Server.ReplyTimeout, token);
        if (replies.Any(reply => reply.ErrorCode == "OOM"))
        {
            var limit = (await master.QueryAsync(ServerCommands.ConfigGet(Limit), token))[Limit];
            replies = await master.SendAsync(
                PartialRestoreMarker.BeginWhenFull(_id, limit), Server.ReplyTimeout, token);
        }

        foreach (var reply in replies)
        {
            master.Check("the mark of the restore", reply);
        }
    }

    async Task AwaitReplicasAsync()
    {
        var catchingUp = Task.WhenAll(
            from shard in cluster.Shards
            from replica in shard.Replicas
            select AwaitAsync(shard, replica));
        await cluster.KeepAliveAsync(catchingUp, token);
        await catchingUp;
        await cluster.AssertUnchangedAsync(token);
    }

    async Task AwaitAsync(Shard shard, Server replica)
    {
        if (!await shard.TryCatchUpAsync(replica, ReplicationTimeout, token))
        {
            throw new TransferException(Failure.Interrupted, $"{replica} is behind its master: see slotwise doctor");
        }
    }
}
