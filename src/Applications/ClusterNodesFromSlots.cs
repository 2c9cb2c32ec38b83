using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Slotwise.Applications;

/// <summary>Synthesizes CLUSTER NODES from CLUSTER SLOTS and ASK replies, without epochs or "myself".</summary>
sealed class ClusterNodesFromSlots
{
    /// <summary>The ASK targets. CLUSTER SLOTS omits a master that is importing its first slot.</summary>
    readonly ConcurrentDictionary<string, bool> _importers = [];

    public void AddImporter(string address) => _importers[address] = true;

    /// <param name="slots">Ranges, each as [first, last, master, replicas...].</param>
    /// <param name="queried">The server that reported them.</param>
    public string Write(RespValue slots, RedisEndpoint queried)
    {
        if (slots.Items.IsEmpty)
        {
            return LineWithoutSlots($"{queried.Host}:{queried.Port}");
        }

        List<string> lines = [];
        foreach (var shard in slots.Items.ToArray().GroupBy(range => IdOf(range.Items[2])))
        {
            var ranges = string.Join(' ', shard.Select(range => $"{range.Items[0]}-{range.Items[1]}"));
            foreach (var node in shard.First().Items[2..])
            {
                var (ip, port, hostname) = AddressOf(node, queried);
                _importers.TryRemove($"{ip}:{port}", out _);
                _importers.TryRemove($"{hostname}:{port}", out _);
                var role = IdOf(node) == shard.Key
                    ? $"master - 0 0 0 connected {ranges}"
                    : $"slave {shard.Key} 0 0 0 connected";
                lines.Add($"{IdOf(node)} {ip}:{port}@0,{hostname} {role}\n");
            }
        }

        lines.AddRange(_importers.Keys.Select(LineWithoutSlots));
        return string.Concat(lines);
    }

    static string? IdOf(RespValue node) => node.Items[2].AsText();

    /// <summary>Parses a server's entry, which is [preferred host, port, ID, other names].</summary>
    static (string Ip, string Port, string Hostname) AddressOf(RespValue node, RedisEndpoint queried)
    {
        var preferred = Known(node.Items[0]);
        var ip = OtherName("ip");
        var hostname = OtherName("hostname") ?? (ip is null ? null : preferred);
        return (ip ?? preferred ?? queried.Host, $"{node.Items[1]}", hostname ?? "");

        string? OtherName(string kind) =>
            node.Items is [_, _, _, var names, ..] && names.TryGetEntry(kind, out var name) ? Known(name) : null;
    }

    static string? Known(RespValue name) => name.AsText() is { Length: > 0 } text and not "?" ? text : null;

    /// <summary>Formats a master without slots. Its node ID is unknown, so one is derived from its address.</summary>
    static string LineWithoutSlots(string address)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(address)));
        return $"{hash[..NodeId.TextLength]} {address}@0 master - 0 0 0 connected\n";
    }
}
