using System.Text;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

/// <summary>Extracts a command's key using COMMAND INFO. The other arguments may be values, and are dropped.</summary>
sealed class CommandTable(ServerClient server)
{
    readonly Dictionary<string, RespValue> _known = new(StringComparer.Ordinal);

    public async Task<List<CommandCall>> DescribeAsync(IReadOnlyList<byte[][]> commands, CancellationToken token)
    {
        if (commands.Select(arguments => ArgumentAt(arguments, 0)).Except(_known.Keys).ToList() is [_, ..] names)
        {
            var replies = await server.QueryAsync(
                names.Select(name => new RedisCommand("COMMAND", "INFO", name)), token);
            foreach (var (name, reply) in names.Zip(replies))
            {
                _known[name] = reply.ThrowIfError().Items is [var entry] ? entry : RespValue.Null;
            }
        }

        return [.. commands.Select(arguments => Describe(_known[ArgumentAt(arguments, 0)], arguments))];
    }

    static string ArgumentAt(byte[][] arguments, int at) =>
        at < arguments.Length ? Encoding.UTF8.GetString(arguments[at]).ToLowerInvariant() : "";

    static CommandCall Describe(RespValue entry, byte[][] arguments)
    {
        if (entry.Items is not [var name, _, var flags, _, _, _, _, _, var keys, var subcommands, ..])
        {
            return new(KeyName.Of(arguments.FirstOrDefault()).ToLowerInvariant(), Key: null, Flags: []);
        }

        foreach (var subcommand in subcommands.Items)
        {
            if (subcommand.Items[0].AsText() == $"{name.AsText()}|{ArgumentAt(arguments, 1)}")
            {
                return Describe(subcommand, arguments);
            }
        }

        // Treat the pattern of KEYS as its key, since it identifies the sender just as well.
        var at = name.AsText() == "keys" ? 1 : keys.Items is [var first, ..] ? FindKey(first, arguments) : 0;
        return new(
            name.AsText()!.ToLowerInvariant(),
            at > 0 ? arguments.ElementAtOrDefault(at) : null,
            [.. flags.Items.ToArray().Select(flag => flag.AsText() ?? "")]);
    }

    /// <summary>Returns the argument index of a key specification's first key, or 0 for none.</summary>
    static int FindKey(RespValue specification, byte[][] arguments)
    {
        var start = Read("begin_search", "keyword").AsText() is { } keyword
            ? Array.FindIndex(arguments, word => Ascii.EqualsIgnoreCase(word, keyword)) + 1
            : Read("begin_search", "index").TryGetInteger(out var index) ? (int)index : 0;
        return start > 0
            && Read("find_keys", "keynumidx").TryGetInteger(out var count)
            && Read("find_keys", "firstkey").TryGetInteger(out var first)
                ? int.TryParse(ArgumentAt(arguments, start + (int)count), out var keys) && keys > 0
                    ? start + (int)first
                    : 0
                : start;

        RespValue Read(string step, string name) => specification.Entry(step).Entry("spec").Entry(name);
    }
}

/// <summary>A command's name, first key and flags, without its other arguments.</summary>
/// <param name="Name">As in the server's statistics, such as <c>client|list</c>.</param>
sealed record CommandCall(string Name, byte[]? Key, string[] Flags)
{
    /// <summary>Whether it is a housekeeping command of probes, replicas, the operator, its Jobs or top.</summary>
    public static bool IsHousekeeping(string name) => name.Split('|')[0]
        is "info" or "cluster" or "config" or "acl" or "hello" or "auth" or "command" or "client" or "latency"
        or "psync" or "replconf" or "restore" or "restore-asking" or "migrate" or "readonly" or "hotkeys" or "slowlog";

    public static string TitleOf(string name) => name.Replace('|', ' ').ToUpperInvariant();
}
