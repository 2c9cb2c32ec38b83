using System.Globalization;
using System.Text.RegularExpressions;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Scaling.GivenScaling;

namespace Slotwise.Reconcilers.Tests.Scaling;

/// <summary>Half of the slots move to a new shard, and so half of the keys.</summary>
public sealed class MemoryCheckTests
{
    const int Mebi = 1 << 20;

    static readonly RuleTable Table = new(FindShortages)
    {
        { "the keys fit", Moving(100).Server("orders-1-0", Uses(50, of: 200)) },
        {
            "the keys would take more than nine tenths",
            Moving(100).Server("orders-1-0", Uses(131, of: 200)),
            "orders-1-0 has room for 49.0 MiB, but the slots that come from shard 0 need about 50.0 MiB"
        },
        {
            "the replica has less room than its master",
            Moving(100).Server("orders-1-0", Uses(10, of: 200)).Server("orders-1-1", Uses(180, of: 200)),
            "orders-1-1 has room for 0 B, but the slots that come from shard 0 need about 50.0 MiB"
        },
        {
            "a server uses more than it may",
            Moving(1).Server("orders-1-0", Uses(300, of: 200)),
            "orders-1-0 has room for 0 B, but the slots that come from shard 0 need about 512.0 KiB"
        },
        { "there is no limit", Moving(1000).Server("orders-1-0", Uses(1000, of: 0)) },
        {
            "the slots are empty",
            Moving(100).Server("orders-1-0", Uses(300, of: 200)).Server("orders-0-0", source => source.Keys = 0)
        },
        {
            "only one of two drained shards would fit",
            Given.Cluster(3).Wants(spec => spec with { Shards = 1 }).Recorded(SlotOperationKind.ScalingIn)
                .Server("orders-0-0", Uses(0, of: 100))
                .Server("orders-1-0", HasKeys(60))
                .Server("orders-2-0", HasKeys(60)),
            "orders-0-0 has room for 90.0 MiB, but the slots that come from shards 1, 2 need about 120.0 MiB"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static IEnumerable<string> FindShortages(ClusterView view) =>
        from refusal in MemoryCheck.Refuse(view, SlotPlan.Of(view)!).Refusals
        select Regex.Replace(refusal.Message, @" \(.*\)", "").Split(':')[0];

    static Given Moving(int mebibytes) => ScalingOut().Server("orders-0-0", HasKeys(mebibytes));

    static Action<GivenServer> HasKeys(int mebibytes) =>
        server => server.Info["used_memory_dataset"] = Bytes(mebibytes);

    static Action<GivenServer> Uses(int mebibytes, int of) => server =>
    {
        server.Info["used_memory"] = Bytes(mebibytes);
        server.Info["maxmemory"] = Bytes(of);
    };

    static string Bytes(int mebibytes) => ((long)mebibytes * Mebi).ToString(CultureInfo.InvariantCulture);
}
