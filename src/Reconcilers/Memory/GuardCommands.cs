using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Memory;

/// <summary>What the guard of forks sends to one server, on a connection that no pass can hold up.</summary>
/// <remarks>
/// Every pause ends by itself, so an operator that dies leaves no server paused. The guard never sends UNPAUSE, which
/// would lift the pauses of backups and of users too.
/// </remarks>
sealed class GuardCommands(IRedisNodes redis, ServerReference server, RedisCredentials login)
{
    static readonly RedisCommand<RedisInfo> Info =
        ServerCommands.Info("server", "memory", "persistence", "stats", "replication");

    static readonly RedisCommand ListReplicas = new("CLIENT", "LIST", "TYPE", "replica");

    /// <summary>A server stands still while it forks.</summary>
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    IRedisNode Node => redis.Get(server.Endpoint, $"{server.PodUid}/forks", login);

    public async Task<RedisInfo> AskAsync() => Prove((await SendAsync([Info]))[0]);

    /// <summary>
    /// Has a master wait, take writes for a while, and pause again. The server times that while itself, by WAIT for
    /// more replicas than there are: an operator that lacks the processor must not let writes through meanwhile.
    /// </summary>
    /// <param name="rest">What is left of the present pause.</param>
    /// <param name="open">For how long writes are taken then; zero for not at all.</param>
    /// <param name="pause">The next pause.</param>
    public async Task<RedisInfo> PaceAsync(TimeSpan rest, TimeSpan open, TimeSpan pause)
    {
        RedisCommand[] commands = open > TimeSpan.Zero
            ? [Pause(rest), Wait(rest), Wait(open), Pause(pause), Info]
            : [Pause(pause), Wait(pause / 2), Pause(pause), Info];
        return Prove((await SendAsync(commands))[^1]);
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

    public async Task DropStrandedClientsAsync(TimeSpan silence)
    {
        try
        {
            await AskAsync();
            var list = (await SendAsync([new("CLIENT", "LIST", "TYPE", "normal")]))[0].AsText() ?? "";
            if (StrandedClients.In(list, silence).ToList() is [_, ..] ids)
            {
                await SendAsync([.. ids.Select(id => new RedisCommand("CLIENT", "KILL", "ID", id))]);
            }
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            // The server is down, or another has its address. The next sweep asks again.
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

    RedisInfo Prove(RespValue reply) =>
        Info.Read(reply) is var info && ServerIdentity.TryRead(info, out var identity, out _)
        && identity.PodUid == server.PodUid
            ? info
            : throw new FormatException($"another server answers at the address of {server}");
}
