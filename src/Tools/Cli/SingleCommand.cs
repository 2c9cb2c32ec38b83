using Slotwise.Tools.Live;
using Slotwise.Tools.Status;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Cli;

/// <summary>
/// Sends one command from this process, and resends it only after a redirection. Run in a pod, its arguments would
/// reach the API server's audit log, and a large reply would use the server's memory.
/// </summary>
sealed class SingleCommand(byte[][] arguments)
{
    const int MaxRedirections = 5;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Commands and subcommands that change nothing, though servers do not flag them as readonly.</summary>
    static readonly string[] ReadOnlyCommands =
    [
        "ping", "echo", "info", "role", "time", "lastsave", "command", "get", "getuser", "list", "len", "users",
        "whoami", "cat", "stats", "doctor", "latest", "history", "histogram", "nodes", "shards", "slots", "myid",
        "links", "keyslot", "countkeysinslot", "getkeysinslot", "slot-stats", "channels", "numsub", "exists", "help",
    ];

    readonly RedisCommand _command = new([.. arguments.Select(word => new RedisArgument(word))]);

    public string Name => _command.Name;

    public static bool IsStreaming(string name) =>
        name.ToUpperInvariant() is "MONITOR" or "SUBSCRIBE" or "PSUBSCRIBE" or "SSUBSCRIBE" or "SYNC" or "PSYNC";

    /// <summary>Whether the command is known to be read-only.</summary>
    public async Task<bool> OnlyReadsAsync(IEnumerable<ServerClient> servers, CancellationToken token) =>
        await DescribeAsync(servers, token) is { } call && OnlyReads(call);

    /// <returns>The exit code.</returns>
    public async Task<int> SendToAsync(List<ServerClient> servers, CancellationToken token)
    {
        var hasFailed = false;
        foreach (var some in servers.Chunk(16))
        {
            var replies = Array.ConvertAll(some, one => SendAsync(one, one.IsMaster ? null : "READONLY", token));
            foreach (var (server, reply) in some.Zip(replies))
            {
                ReplyText.Print(await reply, $"{server.Pod}: ");
                hasFailed |= (await reply).IsError;
            }
        }

        return hasFailed ? 1 : 0;
    }

    /// <summary>Sends the command to the first responsive master, and follows redirections.</summary>
    public async Task<int> RouteAsync(ClusterSnapshot snapshot, List<ServerClient> servers, CancellationToken token)
    {
        var server = servers.MinBy(one => (one.Slots.IsEmpty, !one.IsMaster))!;
        var call = snapshot.Spec.Shards > 1 ? await DescribeAsync([server], token) : null;
        if (call is { Key: null } && !OnlyReads(call) && call.Flags.Any(flag => flag is "write" or "admin"))
        {
            throw new UserErrorException(
                $"{Name} has no key that chooses its server, and nothing was sent: add --pod, --masters or --all");
        }

        var reply = await SendAsync(server, before: null, token);
        for (var left = MaxRedirections; left > 0 && FindTarget() is { } target; left--)
        {
            reply = await SendAsync(target, reply.ErrorCode == "ASK" ? "ASKING" : null, token);
        }

        ReplyText.Print(reply, label: "");
        if (call is { Key: null } or { Name: "keys" })
        {
            Console.Error.WriteLine($"Only {server.Pod} got this command. --masters reaches every shard.");
        }

        return reply.IsError ? 1 : 0;

        ServerClient? FindTarget() => reply.ErrorText.Split(' ') is ["MOVED" or "ASK", _, var address]
            && address.LastIndexOf(':') is > 0 and var colon
            && snapshot.FindPodAt(address[..colon]) is { } pod
                ? servers.Find(one => one.Pod == pod)
                : null;
    }

    static bool OnlyReads(CommandCall call) =>
        call.Flags.Contains("readonly") || ReadOnlyCommands.Contains(call.Name.Split('|')[^1]);

    /// <summary>Looks up the command's flags and key. Returns null if no server reports them.</summary>
    async Task<CommandCall?> DescribeAsync(IEnumerable<ServerClient> servers, CancellationToken token)
    {
        foreach (var server in servers.OrderBy(one => one.Slots.IsEmpty).Take(3))
        {
            var table = new CommandTable(server);
            if (await new DataGaps().TryAsync(server, "flags", () => table.DescribeAsync([arguments], token))
                is [var call])
            {
                return call;
            }
        }

        return null;
    }

    /// <summary>Sends the command. A failure is returned as an error reply.</summary>
    async Task<RespValue> SendAsync(ServerClient server, string? before, CancellationToken token)
    {
        try
        {
            await using var connection = await server.ConnectAsync(token);
            RedisCommand[] commands = before is null ? [_command] : [new(before), _command];
            return (await connection.ExecuteAsync(commands, ReplyTimeout, token))[^1];
        }
        catch (RedisException error)
        {
            return RespValue.Error(error is RedisConnectionException { MayHaveExecuted: true }
                ? $"no answer, and {server.Pod} may have run the command: {error.Message}"
                : $"not sent to {server.Pod}: {error.Message}");
        }
    }
}
