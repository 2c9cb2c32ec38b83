using System.Globalization;
using Slotwise.Entities;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Failover;

public sealed class SpreadMastersTests
{
    const string Noted = "masters share nodes or zones: orders-0-1 will take over from orders-0-0 if nothing changes";
    const string HandedOver = "have orders-0-1 take over from orders-0-0";

    static readonly RuleTable Table = new(SpreadMasters.Plan)
    {
        { "every master has a host of its own", Given.Cluster(3) },
        {
            "every master has a host of its own again",
            Given.Cluster(3).Noted(0, ColocatedMasters.Annotation.Name, "0123456789abcdef 2026-01-01T11:59:00Z"),
            "masters are spread as well as they can be"
        },
        { "two masters share a host", Crowded(), Noted },
        { "two masters have shared a host for five minutes", Crowded(sinceSeconds: 300), HandedOver },
        { "two masters have shared a host for less than five minutes", Crowded(sinceSeconds: 299) },
        {
            "two masters share a host, and others were masters when that was noted",
            Crowded().Noted(0, ColocatedMasters.Annotation.Name, "0123456789abcdef 2026-01-01T11:00:00Z"),
            Noted
        },
        {
            "two masters share a host, and the note is damaged",
            Crowded().Noted(0, ColocatedMasters.Annotation.Name, "damaged"),
            Noted
        },
        {
            "two masters have shared a host for five minutes, and one of them may not hand over yet",
            Crowded(sinceSeconds: 300).Failover("orders-0-1", "orders-0-0", secondsAgo: 30)
        },

        // what must not be done
        {
            "two masters share a host, and the replica elsewhere is not ready",
            Crowded().Server("orders-0-1", replica => replica.IsReady = false)
        },
        {
            "two masters share a host, and a master has not heard who owns its slots",
            Crowded().Server("orders-2-0", master =>
                master.Believes["orders-0-0"] = other => other with { Slots = SlotSet.Empty })
        },
        {
            "two masters share a host, and a new shard has no slots yet",
            Crowded()
                .Server("orders-2-0", master => master.Slots = SlotSet.Empty)
                .Server("orders-0-0", master => master.Slots = Thirds[0].Union(Thirds[2]))
        },
        {
            "two masters share a host, and the user does not want them spread again",
            Crowded().MadeFrom(spec => spec with { Scheduling = new RedisClusterScheduling { Respread = false } })
        },
        {
            "two masters share a host, and the user does not care where pods are",
            Crowded().MadeFrom(spec => spec with
            {
                Scheduling = new RedisClusterScheduling { Hosts = Spread.None, Zones = Spread.None },
            })
        },
    };

    static IReadOnlyList<SlotSet> Thirds => SlotPartition.Split(3);

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>The masters of two shards are on host-0. Only orders-0-1 could lead its shard elsewhere.</summary>
    static Given Crowded() => Given.Cluster(3).Server("orders-1-0", master => master.Host = "host-0");

    /// <summary>The same, noted some time ago.</summary>
    static Given Crowded(int sinceSeconds)
    {
        var step = (ChangeStatefulSet)SpreadMasters.Plan(Crowded().Build()).Steps[0];
        var masters =
            step.Annotations.Single(note => note.Name == ColocatedMasters.Annotation.Name).Text!.Split(' ')[0];
        var since = Given.Now.AddSeconds(-sinceSeconds).ToString("O", CultureInfo.InvariantCulture);
        return Crowded().Noted(0, ColocatedMasters.Annotation.Name, $"{masters} {since}");
    }
}
