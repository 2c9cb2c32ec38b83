using System.Buffers.Text;

namespace Slotwise.Redis;

/// <summary>
/// Parses <c>id ip:port@busport[,hostname[,name=value]...] flags master|- ping pong epoch link [slots]...</c> (redis
/// cluster_legacy.c, clusterGenNodeDescription). The format is extensible, so unknown parts are ignored. A line is
/// skipped only if it has no node ID or fewer than eight fields.
/// </summary>
static class ClusterNodesParser
{
    public static ClusterNodesTable Parse(ReadOnlySpan<byte> text) => Parse(text, ParseLine);

    public static ClusterNodesTable Parse(
        ReadOnlySpan<byte> text, Func<ReadOnlySpan<byte>, SlotSetBuilder, (ClusterNode, long)?> parseLine)
    {
        var nodes = new List<ClusterNode>(text.Count((byte)'\n') + 1);
        var pongs = new List<long>(nodes.Capacity);
        var slots = new SlotSetBuilder();
        foreach (var line in text.Split((byte)'\n'))
        {
            if (parseLine(text[line].TrimEnd((byte)'\r'), slots) is var (node, pong))
            {
                nodes.Add(node);
                pongs.Add(pong);
            }
        }

        return new ClusterNodesTable(nodes, pongs);
    }

    public static (ClusterNode Node, long PongReceivedMs)? ParseLine(ReadOnlySpan<byte> line, SlotSetBuilder slots)
    {
        if (!NodeId.TryParse(Cut(ref line, ' '), out var id))
        {
            return null;
        }

        var address = Cut(ref line, ' ');
        var flags = Cut(ref line, ' ');
        var master = Cut(ref line, ' ');
        var pingTime = Cut(ref line, ' ');
        var pongTime = Cut(ref line, ' ');
        var epoch = Cut(ref line, ' ');
        var link = Cut(ref line, ' ');
        if (link.IsEmpty)
        {
            return null;
        }

        var (ip, port, busPort, hostname) = ParseAddress(address);
        List<OpenSlot>? migrating = null;
        List<OpenSlot>? importing = null;
        ParseSlots(line, slots, ref migrating, ref importing);
        var node = new ClusterNode
        {
            Id = id,
            Ip = ip,
            Port = port,
            BusPort = busPort,
            Hostname = hostname,
            Flags = ParseFlags(flags),
            MasterId = NodeId.TryParse(master, out var known) ? known : null,
            PingSentMs = ParseNumber(pingTime),
            ConfigEpoch = ParseNumber(epoch),
            IsLinkUp = link.SequenceEqual("connected"u8),
            Slots = slots.Build(),
            Migrating = migrating ?? (IReadOnlyList<OpenSlot>)[],
            Importing = importing ?? (IReadOnlyList<OpenSlot>)[],
        };
        return (node, ParseNumber(pongTime));
    }

    // Removes and returns the text before the separator, or all of it if there is none.
    public static ReadOnlySpan<byte> Cut(ref ReadOnlySpan<byte> text, char separator)
    {
        var end = text.IndexOf((byte)separator);
        var first = end < 0 ? text : text[..end];
        text = end < 0 ? default : text[(end + 1)..];
        return first;
    }

    static (string Ip, int Port, int BusPort, string Hostname) ParseAddress(ReadOnlySpan<byte> field)
    {
        var busPort = Cut(ref field, ',');
        var hostname = Text(Cut(ref field, ','));
        var plain = Cut(ref busPort, '@');

        // IPv6 addresses have no brackets here, so the port follows the last colon.
        var colon = plain.LastIndexOf((byte)':');
        return colon < 0
            ? (Text(plain), 0, (int)ParseNumber(busPort), hostname)
            : (Text(plain[..colon]), (int)ParseNumber(plain[(colon + 1)..]), (int)ParseNumber(busPort), hostname);
    }

    static ClusterNodeFlags ParseFlags(ReadOnlySpan<byte> field)
    {
        var flags = ClusterNodeFlags.None;
        foreach (var part in field.Split((byte)','))
        {
            flags |= ParseFlag(field[part]);
        }

        return flags;
    }

    static ClusterNodeFlags ParseFlag(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("myself"u8) ? ClusterNodeFlags.Myself
        : name.SequenceEqual("master"u8) ? ClusterNodeFlags.Master
        : name.SequenceEqual("slave"u8) ? ClusterNodeFlags.Replica
        : name.SequenceEqual("fail?"u8) ? ClusterNodeFlags.PossiblyFailing
        : name.SequenceEqual("fail"u8) ? ClusterNodeFlags.Failed
        : name.SequenceEqual("handshake"u8) ? ClusterNodeFlags.Handshake
        : name.SequenceEqual("noaddr"u8) ? ClusterNodeFlags.NoAddress
        : name.SequenceEqual("nofailover"u8) ? ClusterNodeFlags.NoFailover
        : ClusterNodeFlags.None;

    static void ParseSlots(ReadOnlySpan<byte> field, SlotSetBuilder slots, ref List<OpenSlot>? migrating, ref List<OpenSlot>? importing)
    {
        foreach (var part in field.Split((byte)' '))
        {
            var item = field[part];
            if (item.StartsWith("["u8))
            {
                ParseOpenSlot(item, ref migrating, ref importing);
            }
            else if (SlotRange.TryParse(item, out var range))
            {
                slots.Add(range.First, range.Last);
            }
        }
    }

    // [93->-id] is migrating to id, and [77-<-id] is importing from id.
    static void ParseOpenSlot(ReadOnlySpan<byte> item, ref List<OpenSlot>? migrating, ref List<OpenSlot>? importing)
    {
        const int arrowLength = 3;
        var dash = item.IndexOf((byte)'-');
        if (dash < 1
            || item.Length != dash + arrowLength + NodeId.TextLength + 1
            || !SlotRange.TryParseSlot(item[1..dash], out var slot)
            || !NodeId.TryParse(item[(dash + arrowLength)..^1], out var peer))
        {
            return;
        }

        if (item[dash + 1] == (byte)'>')
        {
            (migrating ??= []).Add(new OpenSlot(slot, peer));
        }
        else if (item[dash + 1] == (byte)'<')
        {
            (importing ??= []).Add(new OpenSlot(slot, peer));
        }
    }

    public static long ParseNumber(ReadOnlySpan<byte> text) =>
        Utf8Parser.TryParse(text, out long number, out var used) && used == text.Length ? number : 0;

    static string Text(ReadOnlySpan<byte> utf8) => Encoding.UTF8.GetString(utf8);
}
