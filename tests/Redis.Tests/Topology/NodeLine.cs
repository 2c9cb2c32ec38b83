using System.Globalization;

namespace Slotwise.Redis.Tests;

/// <summary>A line of CLUSTER NODES, as Redis prints it.</summary>
static class NodeLine
{
    static readonly (ClusterNodeFlags Flag, string Name)[] Flags =
    [
        (ClusterNodeFlags.Myself, "myself"),
        (ClusterNodeFlags.Master, "master"),
        (ClusterNodeFlags.Replica, "slave"),
        (ClusterNodeFlags.PossiblyFailing, "fail?"),
        (ClusterNodeFlags.Failed, "fail"),
        (ClusterNodeFlags.Handshake, "handshake"),
        (ClusterNodeFlags.NoAddress, "noaddr"),
        (ClusterNodeFlags.NoFailover, "nofailover"),
    ];

    public static IEnumerable<string> AllOf(ClusterNodesTable table) =>
        table.Nodes.Select(node => Of(node, table.PongReceivedMs(node)));

    public static string Of(ClusterNode node, long pong)
    {
        var flags = node.Flags == ClusterNodeFlags.None ? "noflags" : string.Join(',', Flags.Where(known => node.Flags.HasFlag(known.Flag)).Select(known => known.Name));
        string[] words =
        [
            string.Create(CultureInfo.InvariantCulture, $"{node.Id} {node.Ip}:{node.Port}@{node.BusPort}{(node.Hostname.Length > 0 ? "," : "")}{node.Hostname}"),
            string.Create(CultureInfo.InvariantCulture, $"{flags} {node.MasterId?.ToString() ?? "-"} {node.PingSentMs} {pong} {node.ConfigEpoch} {(node.IsLinkUp ? "connected" : "disconnected")}"),
            .. node.Slots.Ranges.Select(range => range.ToString()),
            .. node.Migrating.Select(open => string.Create(CultureInfo.InvariantCulture, $"[{open.Slot}->-{open.Peer}]")),
            .. node.Importing.Select(open => string.Create(CultureInfo.InvariantCulture, $"[{open.Slot}-<-{open.Peer}]")),
        ];
        return string.Join(' ', words);
    }
}
