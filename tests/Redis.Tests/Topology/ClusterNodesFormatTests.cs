using FsCheck;
using FsCheck.Fluent;

namespace Slotwise.Redis.Tests;

public sealed class ClusterNodesFormatTests
{
    static readonly Gen<NodeId> Ids = Gen.Choose(0, 255).Select(value => (byte)value).ArrayOf(20).Select(bytes => NodeId.Parse(Convert.ToHexStringLower(bytes)));

    static readonly Gen<OpenSlot[]> OpenSlots = Gen.Zip(Gen.Choose(0, SlotSet.SlotCount - 1), Ids)
        .Select(pair => new OpenSlot(pair.Item1, pair.Item2)).ArrayOf().Select(slots => slots.Take(5).ToArray());

    static readonly Gen<ClusterNode> Nodes =
        from id in Ids
        from ip in Gen.Elements("", "10.0.0.1", "::1", "fd00:10:244::4")
        from ports in Gen.Zip(Gen.Choose(0, 65535), Gen.Choose(0, 65535))
        from hostname in Gen.Elements("", "cache-0-0.cache.shop.svc")
        from flags in Gen.Choose(0, 255)
        from master in Gen.Zip(Ids, Gen.Elements(true, false))
        from times in Gen.Zip(Gen.Choose(0, int.MaxValue), Gen.Choose(0, int.MaxValue))
        from up in Gen.Elements(true, false)
        from slots in Gen.Choose(0, SlotSet.SlotCount - 1).ArrayOf()
        from migrating in OpenSlots
        from importing in OpenSlots
        select new ClusterNode
        {
            Id = id,
            Ip = ip,
            Port = ports.Item1,
            BusPort = ports.Item2,
            Hostname = hostname,
            Flags = (ClusterNodeFlags)flags,
            MasterId = master.Item2 ? master.Item1 : null,
            PingSentMs = times.Item1,
            ConfigEpoch = times.Item2,
            IsLinkUp = up,
            Slots = SlotSet.Of(slots),
            Migrating = migrating,
            Importing = importing,
        };

    [Fact]
    public void A_printed_node_reads_back_as_itself()
    {
        Prop.ForAll(Nodes.ToArbitrary(), Gen.Choose(0, int.MaxValue).ToArbitrary(), (node, pong) =>
        {
            var table = ClusterNodesTable.Parse(NodeLine.Of(node, pong) + "\n");
            var read = Assert.Single(table.Nodes);
            Assert.Equal(pong, table.PongReceivedMs(read));
            Assert.Equal(node.Migrating, read.Migrating);
            Assert.Equal(node.Importing, read.Importing);

            // collections compare by reference
            Assert.Equal(node, read with { Migrating = node.Migrating, Importing = node.Importing });
        }).QuickCheckThrowOnFailure();
    }

    [Fact]
    public void Tables_share_a_line_that_differs_only_in_the_last_pong()
    {
        Prop.ForAll(Nodes.ToArbitrary(), node =>
        {
            var lines = new ClusterNodesLineCache();
            var first = lines.Read(RespValue.Text(NodeLine.Of(node, pong: 7)));
            var second = lines.Read(RespValue.Text(NodeLine.Of(node, pong: 1234)));

            Assert.Same(first.Nodes[0], second.Nodes[0]);
            Assert.Equal((7, 1234), (first.PongReceivedMs(node), second.PongReceivedMs(node)));
        }).QuickCheckThrowOnFailure();
    }

    [Fact]
    public void Shared_lines_hide_no_difference_between_tables()
    {
        var line = $"{new string('a', 40)} 10.0.0.1:6379@16379,host master - 0 17 3 connected 0-99 200";
        var lines = new ClusterNodesLineCache();
        var others = from at in Enumerable.Range(0, line.Length)
                     from end in new[] { "", line[at..], line[(at + 1)..] }
                     from added in (string[])["", "5", " "]
                     select line[..at] + added + end;
        foreach (var other in others)
        {
            lines.Read(RespValue.Text(line));
            var shared = lines.Read(RespValue.Text(other));
            Assert.Equal(NodeLine.AllOf(ClusterNodesTable.Parse(other)), NodeLine.AllOf(shared));
        }
    }

    [Fact]
    public void A_common_table_is_seen_by_each_node_with_itself_marked()
    {
        var one = new ClusterNode { Id = NodeId.Parse(new string('a', 40)) };
        var other = new ClusterNode { Id = NodeId.Parse(new string('b', 40)) };
        var marked = other with { Flags = ClusterNodeFlags.Myself };

        var table = new ClusterNodesTable([one, other]).AsSeenBy(other);

        Assert.Equal([one, marked], table.Nodes);
        Assert.Equal((one, marked, marked), (table.Find(one.Id), table.Find(other.Id), table.Myself));
        Assert.Equal([one, other], table.Common.Nodes);
    }

    [Fact]
    public void Any_damage_to_a_line_is_survived()
    {
        var damage = Gen.Zip(Nodes, Gen.Zip(Gen.Choose(0, 1000), Gen.Choose(0, 255))).ToArbitrary();
        Prop.ForAll(damage, pair =>
        {
            var line = System.Text.Encoding.UTF8.GetBytes(NodeLine.Of(pair.Item1, pong: 1426238310231));
            line[pair.Item2.Item1 % line.Length] = (byte)pair.Item2.Item2;
            ClusterNodesTable.Parse(line);
            ClusterNodesTable.Parse(line.AsSpan(0, pair.Item2.Item1 % line.Length));
        }).QuickCheckThrowOnFailure();
    }
}
