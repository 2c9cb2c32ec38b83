using System.Net;

namespace Slotwise.Redis.Relays;

/// <summary>
/// Rewrites the addresses in one reply. Replicas that clients cannot reach are omitted. Such masters keep their
/// address, as clients reject a topology with missing slots. IPv6 addresses get no brackets, as in Redis' own replies.
/// </summary>
sealed class AddressRewriter(IAddressBook addresses, CancellationToken cancellationToken)
{
    const int FieldsOfNodeLine = 8;
    const int FirstNodeOfRange = 2;

    // Caches lookups, because CLUSTER SLOTS lists a server once for each of its ranges.
    readonly Dictionary<(string Ip, string Hostname), RedisEndpoint?> _found = [];

    /// <summary>Rewrites a line such as <c>-MOVED 3999 10.0.0.7:6379</c>; null leaves it unchanged.</summary>
    public async ValueTask<string?> RewriteRedirectionAsync(string line) =>
        line.TrimEnd().Split(' ') is [var code, var slot, var address] && ushort.TryParse(slot, out _) && HostOf(address) is { } host
        && await FindAsync(host) is { } outside
            ? $"{code} {slot} {outside.Host}:{outside.Port}\r\n"
            : null;

    /// <summary>
    /// Puts external addresses into a reply to CLUSTER SLOTS, SHARDS, NODES or REPLICAS. Returns null if the reply does
    /// not have the expected format.
    /// </summary>
    public async ValueTask<RespValue?> RewriteTopologyAsync(RequestKind kind, RespValue reply) => kind switch
    {
        RequestKind.Slots when All(reply, IsRange) => await MapAsync(reply, RewriteRangeAsync),
        RequestKind.Shards when All(reply, IsShard) => await MapAsync(reply, RewriteShardAsync),
        RequestKind.Replicas when All(reply, line => IsNodeLine(line.AsText())) => await MapAsync(reply, RewriteReplicaAsync),
        RequestKind.Nodes when reply.AsText()?.Split('\n', StringSplitOptions.RemoveEmptyEntries) is [_, ..] lines && lines.All(IsNodeLine) =>
            await RewriteNodesAsync(reply.Kind, lines),
        _ => null,
    };

    static bool All(RespValue list, Func<RespValue, bool> test) => list.Kind == RespKind.Array && list.Items.ToArray().All(test);

    static bool IsRange(RespValue range) =>
        range.Items is [{ Kind: RespKind.Integer }, { Kind: RespKind.Integer }, _, ..]
        && range.Items[FirstNodeOfRange..].ToArray().All(node => node.Items is [_, { Kind: RespKind.Integer }, { Kind: RespKind.BulkString }, ..]);

    static bool IsShard(RespValue shard) => shard.TryGetEntry("nodes", out var nodes) && All(nodes, node => node.TryGetEntry("id", out _));

    static bool IsNodeLine(string? line) =>
        line?.Split(' ', FieldsOfNodeLine) is { Length: FieldsOfNodeLine } fields && fields[0].Length == NodeId.TextLength
        && fields[1].Split('@') is [var address, _] && HostOf(address) is not null;

    static string? HostOf(string address) =>
        address.LastIndexOf(':') is >= 0 and var colon && ushort.TryParse(address.AsSpan(colon + 1), out _) ? address[..colon].Trim('[', ']') : null;

    static string TextOf(RespValue map, string key) => map.TryGetEntry(key, out var value) ? value.AsText() ?? "" : "";

    static async ValueTask<RespValue> MapAsync(RespValue list, Func<RespValue, ValueTask<RespValue?>> rewrite)
    {
        List<RespValue> rewritten = [];
        foreach (var item in list.Items.ToArray())
        {
            if (await rewrite(item) is { } kept)
            {
                rewritten.Add(kept);
            }
        }

        return RespValue.Array([.. rewritten]);
    }

    static RespValue WithAddress(RespValue map, RedisEndpoint outside)
    {
        var items = map.Items.ToArray();
        for (var i = 0; i + 1 < items.Length; i += 2)
        {
            items[i + 1] = items[i].AsText() switch
            {
                "ip" or "endpoint" => RespValue.Text(outside.Host),
                "hostname" when !items[i + 1].Bytes.IsEmpty => RespValue.Text(outside.Host),
                "port" or "tls-port" => RespValue.Integer(outside.Port),
                _ => items[i + 1],
            };
        }

        return new RespValue(map.Kind, items);
    }

    // A range is: first slot, last slot, master, replicas. A server is: endpoint, port, ID, map of other addresses.
    async ValueTask<RespValue?> RewriteRangeAsync(RespValue range)
    {
        var items = range.Items.ToArray();
        List<RespValue> rewritten = [.. items[..FirstNodeOfRange]];
        for (var i = FirstNodeOfRange; i < items.Length; i++)
        {
            var node = items[i].Items.ToArray();
            var names = node.ElementAtOrDefault(3);
            if (await FindAsync(node[0].AsText() ?? "", TextOf(names, "ip"), TextOf(names, "hostname")) is { } outside)
            {
                rewritten.Add(RespValue.Array(
                    [RespValue.Text(outside.Host), RespValue.Integer(outside.Port), .. node[2..].Select(item => item.Items.IsEmpty ? item : WithAddress(item, outside))]));
            }
            else if (i == FirstNodeOfRange)
            {
                rewritten.Add(items[i]);
            }
        }

        return RespValue.Array([.. rewritten]);
    }

    async ValueTask<RespValue?> RewriteShardAsync(RespValue shard)
    {
        var items = shard.Items.ToArray();
        for (var i = 0; i + 1 < items.Length; i += 2)
        {
            items[i + 1] = items[i].AsText() == "nodes" ? await MapAsync(items[i + 1], RewriteShardNodeAsync) : items[i + 1];
        }

        return new RespValue(shard.Kind, items);
    }

    async ValueTask<RespValue?> RewriteShardNodeAsync(RespValue node)
    {
        if (await FindAsync(TextOf(node, "endpoint"), TextOf(node, "ip"), TextOf(node, "hostname")) is not { } outside)
        {
            return TextOf(node, "role") is "master" or "primary" ? node : null;
        }

        // A TLS-only server reports no "port", but the relay's clients may use plaintext.
        return WithAddress(node.TryGetEntry("port", out _) ? node : new RespValue(node.Kind, [.. node.Items, RespValue.Text("port"), RespValue.Null]), outside);
    }

    async ValueTask<RespValue?> RewriteReplicaAsync(RespValue line) => await RewriteNodeLineAsync(line.AsText()!) is { } kept ? RespValue.Text(kept) : null;

    async ValueTask<RespValue> RewriteNodesAsync(RespKind kind, string[] lines)
    {
        var text = new StringBuilder(kind == RespKind.VerbatimString ? "txt:" : "");
        foreach (var line in lines)
        {
            if (await RewriteNodeLineAsync(line) is { } kept)
            {
                text.Append(kept).Append('\n');
            }
        }

        return new RespValue(kind, Encoding.UTF8.GetBytes(text.ToString()));
    }

    // id ip:port@bus[,hostname[,name=value...]] flags ...; the named values are dropped, as some of them are addresses
    async ValueTask<string?> RewriteNodeLineAsync(string line)
    {
        var fields = line.Split(' ', 4);
        var address = fields[1].Split('@');
        var afterAddress = address[1].Split(',');
        var hostname = afterAddress.ElementAtOrDefault(1) ?? "";
        if (await FindAsync(HostOf(address[0])!, hostname: hostname) is not { } outside)
        {
            return fields[2].Split(',').Any(flag => flag is "master" or "primary") ? line : null;
        }

        fields[1] = $"{outside.Host}:{outside.Port}@{afterAddress[0]}{(hostname.Length == 0 ? "" : "," + outside.Host)}";
        return string.Join(' ', fields);
    }

    // The endpoint is an IP address or a hostname, and "?" means that the server has no hostname. An empty endpoint
    // means the host that the client connected to, which is already an external address.
    async ValueTask<RedisEndpoint?> FindAsync(string endpoint, string ip = "", string hostname = "")
    {
        var node = IPAddress.TryParse(endpoint, out _) ? (endpoint, hostname) : (ip, endpoint is "" or "?" ? hostname : endpoint);
        if (!_found.TryGetValue(node, out var outside) && node != ("", ""))
        {
            outside = _found[node] = await addresses.FindAsync(node.Item1, node.Item2, cancellationToken);
        }

        return outside;
    }
}
