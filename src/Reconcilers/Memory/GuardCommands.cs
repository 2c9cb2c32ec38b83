using System.Net;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Memory;

/// <summary>Sends the memory guard's commands to one server, on a connection that reconciles do not share.</summary>
/// <remarks>
/// Every CLIENT PAUSE expires by itself, so a crashed operator leaves no server paused. The guard never sends CLIENT
/// UNPAUSE, which would also lift the pauses of backups and of users.
/// </remarks>
sealed class GuardCommands(IRedisServers redis, ServerReference server, RedisCredentials login)
{
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info(
        "server", "clients", "memory", "persistence", "stats", "replication", "keyspace", "module_list");

    static readonly RedisCommand<IReadOnlyDictionary<string, string>> Settings = ServerCommands.ConfigGet(
    [
        MemoryDefaults.ClientsDirective,
        BusBuffers.Directive,
        FullSyncBlock.DelayDirective,
        .. Defragmentation.Directives,
        VolumeReport.Directive,
        SocketReport.PeersDirective,
    ]);

    static readonly RedisCommand<RedisInfo> PauseInfo = ServerCommands.Info("server", "clients", "commandstats");

    static readonly RedisCommand ListReplicas = new("CLIENT", "LIST", "TYPE", "replica");

    /// <summary>The command timeout. It is long because a server is unresponsive during the fork call.</summary>
    static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(2);

    IRedisServer Connection => redis.Get(server.Endpoint, $"{server.PodUid}/forks", login);

    public async Task<PollReply> PollAsync() => Read(await SendAsync([Settings, Info]));

    /// <summary>
    /// Runs one throttling cycle on a master: finish the current pause, accept writes, pause again. The server does the
    /// timing, by a WAIT for more replicas than exist, so that a CPU-starved operator lets no extra writes through.
    /// </summary>
    /// <param name="rest">The remaining time of the current pause.</param>
    /// <param name="open">How long the master then accepts writes; zero to stay paused.</param>
    /// <param name="pause">The duration of the next pause.</param>
    public async Task<PollReply> ThrottleAsync(TimeSpan rest, TimeSpan open, TimeSpan pause)
    {
        RedisCommand[] commands = open > TimeSpan.Zero
            ? [Pause(rest), Wait(rest), Wait(open), Pause(pause), Settings, Info]
            : [Pause(pause), Wait(pause / 2), Pause(pause), Settings, Info];
        return Read(await SendAsync(commands));
    }

    /// <summary>Sends a command that protects memory. If it fails, the next poll shows it is still needed.</summary>
    /// <returns>The integer reply (connections closed), or 1 for any other reply; 0 on failure.</returns>
    public async Task<long> TrySendAsync(RedisCommand remedy)
    {
        try
        {
            return (await SendAsync([remedy]))[0].TryGetInteger(out var closed) ? closed : 1;
        }
        catch (RedisException)
        {
            return 0;
        }
    }

    /// <summary>Aborts a full sync by closing the connections that wait for the RDB, which stops the fork.</summary>
    public async Task AbortFullSyncsAsync(RedisInfo info)
    {
        var addresses = info.Replicas.Where(one => one.State != "online").Select(one => one.Ip).ToList();
        var lines = ((await SendAsync([ListReplicas]))[0].AsText() ?? "").Split('\n');
        RedisCommand[] kills =
        [
            .. from fields in lines.Select(line => line.Split(' '))
               where fields is [['i', 'd', '=', ..], ['a', 'd', 'd', 'r', '=', ..], ..]
               let address = fields[1]["addr=".Length..fields[1].LastIndexOf(':')].Trim('[', ']')
               where addresses.Contains(address)
               select new RedisCommand("CLIENT", "KILL", "ID", fields[0]["id=".Length..]),
        ];

        // Behind a proxy, the syncing replicas cannot be found by address, so disconnect all replicas. Those in sync
        // resume from the backlog.
        await SendAsync(kills is [] ? [new("CLIENT", "KILL", "TYPE", "replica")] : kills);
    }

    /// <summary>Requests that the pod's start.sh kill the running fork, identified by <c>total_forks</c>.</summary>
    public async Task KillForkAsync(long fork)
    {
        try
        {
            var query = ServerCommands.ConfigGet(VolumeReport.Directive);
            var title = query.Read((await SendAsync([query]))[0])[VolumeReport.Directive];
            await SendAsync(
                [ServerCommands.ConfigSet(VolumeReport.Directive, PersistenceForks.WithKillRequest(title, fork))]);
        }
        catch (RedisException)
        {
            // The kill request failed and the fork keeps running, so the memory guard will pause writes instead.
        }
    }

    /// <summary>Disconnects clients whose pipeline is stuck after a pause, and returns their number.</summary>
    public async Task<long> DropStrandedClientsAsync(StrandedClients stranded, Func<TimeSpan> now)
    {
        try
        {
            var replies = await SendAsync([PauseInfo, ClusterCommands.Info]);
            var info = ReadVerifiedInfo(replies[0]);
            var pauses = StrandedClients.CountPauses(info, Info.Read(replies[1]));
            if (!stranded.Update(now(), pauses, TimeSpan.FromMilliseconds(info.Number("paused_timeout_milliseconds"))))
            {
                return 0;
            }

            var list = (await SendAsync([new("CLIENT", "LIST", "TYPE", "normal")]))[0].AsText() ?? "";
            return await KillAsync(stranded.FindIn(list, now()));
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            // The server is down, or another server has its address. The next poll retries.
            return 0;
        }
    }

    /// <summary>
    /// Disconnects the clients at these addresses, which have stopped reading their replies, and returns their number.
    /// Replication and no-evict connections are exempt.
    /// </summary>
    public async Task<long> DropStalledReadersAsync(List<IPEndPoint> peers)
    {
        try
        {
            var clients = ListedClient.ReadAll((await SendAsync([new("CLIENT", "LIST")]))[0]);
            return await KillAsync(StalledReaders.FindIn(clients, peers).Select(client => client.Id));
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            // If the socket buffers grow further, the pod reports these clients again, which retries this.
            return 0;
        }
    }

    /// <summary>Cancels Valkey's slot migrations; the source keeps the keys. Redis cancels at any pause.</summary>
    public Task CancelMoveAsync() => SendAsync([SlotJobCommands.CancelValkeyJobs]);

    public Task DelayFullSyncsAsync(TimeSpan delay) =>
        SendAsync([ServerCommands.ConfigSet(FullSyncBlock.DelayDirective, $"{(long)delay.TotalSeconds}")]);

    static RedisCommand Pause(TimeSpan time) => new("CLIENT", "PAUSE", Milliseconds(time), "WRITE");

    static RedisCommand Wait(TimeSpan time) => new("WAIT", 99, Milliseconds(time));

    /// <summary>Returns at least 1, as WAIT treats a timeout of 0 as infinite.</summary>
    static long Milliseconds(TimeSpan time) => Math.Max(1, (long)time.TotalMilliseconds);

    async Task<long> KillAsync(IEnumerable<string> ids)
    {
        RedisCommand[] kills = [.. ids.Select(id => new RedisCommand("CLIENT", "KILL", "ID", id))];
        return kills is [] ? 0 : (await SendAsync(kills)).Count(reply => reply == RespValue.Integer(1));
    }

    async Task<IReadOnlyList<RespValue>> SendAsync(RedisCommand[] commands)
    {
        var replies = await Connection.ExecuteAsync(commands, CommandTimeout, CancellationToken.None);
        return [.. replies.Select(reply => reply.ThrowIfError())];
    }

    PollReply Read(IReadOnlyList<RespValue> replies) => new(ReadVerifiedInfo(replies[^1]), Settings.Read(replies[^2]));

    RedisInfo ReadVerifiedInfo(RespValue reply) =>
        Info.Read(reply) is var info && ServerIdentity.TryRead(info, out var identity, out _)
        && identity.PodUid == server.PodUid
            ? info
            : throw new FormatException($"another server answers at the address of {server}");
}

/// <summary>A server's answer to one poll.</summary>
sealed record PollReply(RedisInfo Info, IReadOnlyDictionary<string, string> Settings);
