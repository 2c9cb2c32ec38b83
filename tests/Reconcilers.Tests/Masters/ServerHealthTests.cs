using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Masters;

public sealed class ServerHealthTests
{
    static readonly SortedDictionary<string, (string Pod, Action<GivenServer> Change, string Health)> Situations =
        new(StringComparer.Ordinal)
        {
            ["a master"] = ("orders-1-0", _ => { }, "ready"),
            ["a replica in sync"] = ("orders-1-1", _ => { }, "ready"),
            ["another container of the pod is not ready"] = ("orders-1-1", server => server.IsReady = false, "serving"),
            ["a pod is being deleted"] = ("orders-1-1", server => server.IsTerminating = true, "neither"),
            ["a master is loading"] = ("orders-1-0", server => server.Info["loading"] = "1", "neither"),
            ["a master does not serve"] = ("orders-1-0", server => server.IsOk = false, "neither"),
            ["a second master of a shard"] = ("orders-1-1", server => server.Follows = null, "neither"),
            ["a replica of another shard"] = ("orders-1-1", server => server.Follows = "orders-0-0", "neither"),
            ["a replica has lost its master"] = (
                "orders-1-1",
                server => server.Info["master_link_status"] = "down",
                "neither"),
        };

    public static IEnumerable<TheoryDataRow<string>> Rows =>
        Situations.Keys.Select(name => new TheoryDataRow<string>(name));

    [Theory]
    [MemberData(nameof(Rows))]
    public void Tells_whether_a_server_does_its_work(string situation)
    {
        var (pod, change, health) = Situations[situation];
        var view = Given.Cluster(3).Server(pod, change).Build();
        var member = view.Members.Single(member => member.Pod.Name == pod);

        Assert.Equal(health is "ready", ServerHealth.IsReady(view, member));
        Assert.Equal(health is "ready" or "serving", ServerHealth.IsServing(view, member));
    }

    [Fact]
    public void A_replica_that_its_master_does_not_know_is_not_in_sync()
    {
        var view = Given.Cluster(3).Server("orders-1-0", master => master.Info["connected_slaves"] = "0").Build();

        var inSync = view.Members.Where(member => ServerHealth.IsInSyncWithItsShard(view, member));

        Assert.Equal(["orders-0-1", "orders-2-1"], inSync.Select(member => member.Pod.Name));
    }
}
