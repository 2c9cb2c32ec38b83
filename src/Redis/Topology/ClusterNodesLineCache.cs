using System.Collections.Concurrent;

namespace Slotwise.Redis;

/// <summary>
/// A thread-safe parser for the CLUSTER NODES replies of many servers. Their lines about a peer mostly differ only in
/// the pong time, so such a line is parsed once and shared between their tables.
/// </summary>
public sealed class ClusterNodesLineCache
{
    const int FieldsBeforePong = 5;

    /// <summary>
    /// The last parsed CLUSTER NODES line for each node ID. It is reused for a new line whose text differs only in the
    /// pong time.
    /// </summary>
    readonly ConcurrentDictionary<NodeId, Line> _last = [];

    public ClusterNodesTable Read(RespValue reply) =>
        ClusterNodesParser.Parse(Replies.Bytes(reply.ThrowIfError()).Span, ReadLine);

    (ClusterNode, long)? ReadLine(ReadOnlySpan<byte> text, SlotSetBuilder slots)
    {
        if (text.Length > NodeId.TextLength
            && NodeId.TryParse(text[..NodeId.TextLength], out var id)
            && _last.TryGetValue(id, out var last)
            && text.StartsWith(last.Before))
        {
            var after = text[last.Before.Length..];
            var time = ClusterNodesParser.Cut(ref after, ' ');
            if (after.SequenceEqual(last.After))
            {
                return (last.Node, ClusterNodesParser.ParseNumber(time));
            }
        }

        var parsed = ClusterNodesParser.ParseLine(text, slots);
        if (parsed is var (node, _))
        {
            var rest = SkipFields(text, FieldsBeforePong);
            _last[node.Id] = new Line(text[..^rest.Length].ToArray(), SkipFields(rest, 1).ToArray(), node);
        }

        return parsed;
    }

    static ReadOnlySpan<byte> SkipFields(ReadOnlySpan<byte> text, int count)
    {
        for (var field = 0; field < count; field++)
        {
            ClusterNodesParser.Cut(ref text, ' ');
        }

        return text;
    }

    sealed record Line(byte[] Before, byte[] After, ClusterNode Node);
}
