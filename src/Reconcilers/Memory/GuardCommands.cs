using System.Net;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Memory;

/// <summary>What the memory guard sends to one server, on a connection that no pass can hold up.</summary>
/// <remarks>
/// Every pause ends by itself, so an operator that dies leaves no server paused. The guard never sends UNPAUSE, which
/// would lift the pauses of backups and of users too.
/// </remarks>
sealed class GuardCommands(IRedisNodes redis, ServerReference server, RedisCredentials login)
{
    static readonly RedisCommand<RedisInfo> Info =
        ServerCommands.Info("server", "clients", "memory", "persistence", "stats", "replication", "keyspace");

    static readonly RedisCommand<IReadOnlyDictionary<string, string>> Settings = ServerCommands.ConfigGet(
        MemoryDefaults.Clients, Defragmentation.Directive, VolumeReport.Directive, SocketReport.PeersDirective);

    static readonly RedisCommand<RedisInfo> PauseInfo = ServerCommands.Info("server", "clients", "commandstats");

    static readonly RedisCommand ListReplicas = new("CLIENT", "LIST", "TYPE", "replica");

    /// <summary>A server stands still while it forks.</summary>
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    IRedisNode Node => redis.Get(server.Endpoint, $"{server.PodUid}/forks", login);

    public async Task<Reading> AskAsync() => Read(await SendAsync([Settings, Info]));

    /// <summary>
    /// Has a master wait, take writes for a while, and pause again. The server times that while itself, by WAIT for
    /// more replicas than there are: an operator that lacks the processor must not let writes through meanwhile.
    /// </summary>
    /// <param name="rest">What is left of the present pause.</param>
    /// <param name="open">For how long writes are taken then; zero for not at all.</param>
    /// <param name="pause">The next pause.</param>
    public async Task<Reading> PaceAsync(TimeSpan rest, TimeSpan open, TimeSpan pause)
    {
        RedisCommand[] commands = open > TimeSpan.Zero
            ? [Pause(rest), Wait(rest), Wait(open), Pause(pause), Settings, Info]
            : [Pause(pause), Wait(pause / 2), Pause(pause), Settings, Info];
        return Read(await SendAsync(commands));
    }

    /// <summary>Sends a remedy. If it fails, the next answer of the server shows that it is still needed.</summary>
    /// <returns>How many connections it has closed, or else 1; 0 if it has failed.</returns>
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

    /// <summary>Ends the connections that wait for a fork's dump, and with them the fork.</summary>
    public async Task DropCopiesAsync(RedisInfo info)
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

        // Behind a proxy no address fits. Replicas in sync then continue from the backlog.
        await SendAsync(kills is [] ? [new("CLIENT", "KILL", "TYPE", "replica")] : kills);
    }

    /// <summary>Asks the server's pod to end the running fork, which has this number.</summary>
    public async Task EndForkAsync(long fork)
    {
        try
        {
            var question = ServerCommands.ConfigGet(VolumeReport.Directive);
            var title = question.Read((await SendAsync([question]))[0])[VolumeReport.Directive];
            await SendAsync([ServerCommands.ConfigSet(VolumeReport.Directive, FileForks.WithRequest(title, fork))]);
        }
        catch (RedisException)
        {
            // The fork goes on, and the guard stops writes for it.
        }
    }

    /// <returns>How many clients were disconnected.</returns>
    public async Task<long> DropStrandedClientsAsync(StrandedClients stranded, Func<TimeSpan> now)
    {
        try
        {
            var replies = await SendAsync([PauseInfo, ClusterCommands.Info]);
            var info = Prove(replies[0]);
            var pauses = StrandedClients.CountPauses(info, Info.Read(replies[1]));
            if (!stranded.Follow(now(), pauses, TimeSpan.FromMilliseconds(info.Number("paused_timeout_milliseconds"))))
            {
                return 0;
            }

            var list = (await SendAsync([new("CLIENT", "LIST", "TYPE", "normal")]))[0].AsText() ?? "";
            return await KillAsync(stranded.FindIn(list, now()));
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            // The server is down, or another has its address. The next poll asks again.
            return 0;
        }
    }

    /// <returns>How many clients were disconnected.</returns>
    public async Task<long> DropStalledReadersAsync(List<IPEndPoint> peers)
    {
        try
        {
            var clients = ListedClient.ReadAll((await SendAsync([new("CLIENT", "LIST")]))[0]);
            return await KillAsync(StalledReaders.FindIn(clients, peers).Select(client => client.Id));
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            // If the sockets grow further, the pod reports their peers again.
            return 0;
        }
    }

    /// <summary>For Valkey, where the keys stay with the source. Redis ends its migration at the first pause.</summary>
    public Task CancelMoveAsync() => SendAsync([SlotJobCommands.CancelValkeyJobs]);

    public Task DelayCopiesAsync(TimeSpan delay) =>
        SendAsync([ServerCommands.ConfigSet(CopyHold.Delay, $"{(long)delay.TotalSeconds}")]);

    static RedisCommand Pause(TimeSpan time) => new("CLIENT", "PAUSE", Milliseconds(time), "WRITE");

    static RedisCommand Wait(TimeSpan time) => new("WAIT", 99, Milliseconds(time));

    /// <summary>At least 1, as WAIT takes 0 for no end.</summary>
    static long Milliseconds(TimeSpan time) => Math.Max(1, (long)time.TotalMilliseconds);

    async Task<long> KillAsync(IEnumerable<string> ids)
    {
        RedisCommand[] kills = [.. ids.Select(id => new RedisCommand("CLIENT", "KILL", "ID", id))];
        return kills is [] ? 0 : (await SendAsync(kills)).Count(reply => reply == RespValue.Integer(1));
    }

    /// <summary>A server of an earlier release gets the missing permissions at the first refusal.</summary>
    async Task<IReadOnlyList<RespValue>> SendAsync(RedisCommand[] commands)
    {
        var replies = await Node.ExecuteAsync(commands, AnswerWithin, CancellationToken.None);
        if (replies.Any(reply => reply.ErrorCode == "NOPERM"))
        {
            await GuardRights.GrantAsync(async command => await Node.ExecuteAsync([command], AnswerWithin, default));
            replies = await Node.ExecuteAsync(commands, AnswerWithin, CancellationToken.None);
        }

        return [.. replies.Select(reply => reply.ThrowIfError())];
    }

    Reading Read(IReadOnlyList<RespValue> replies) => new(Prove(replies[^1]), Settings.Read(replies[^2]));

    RedisInfo Prove(RespValue reply) =>
        Info.Read(reply) is var info && ServerIdentity.TryRead(info, out var identity, out _)
        && identity.PodUid == server.PodUid
            ? info
            : throw new FormatException($"another server answers at the address of {server}");
}

/// <summary>A server's answer to one poll.</summary>
sealed record Reading(RedisInfo Info, IReadOnlyDictionary<string, string> Settings);
