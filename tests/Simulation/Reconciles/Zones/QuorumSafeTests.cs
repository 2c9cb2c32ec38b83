using Slotwise.Entities;

namespace Slotwise.Simulation.Reconciles.Zones;

public sealed class QuorumSafeTests
{
    [Theory]
    [InlineData(3, Spread.Preferred)]
    [InlineData(3, Spread.Required)]
    [InlineData(5, Spread.Preferred)]
    public void A_new_cluster_uses_the_zone_with_the_fewest_nodes_too(int shards, Spread zones)
    {
        var run = new ZonedRun("aaaaabbbbbc");
        run.World.Change = spec => spec with { Scheduling = new() { Zones = zones } };

        run.Run(shards, 1, () => run.World.UntilAsync(() => run.IsQuorumSafe, within: 1));
    }

    [Fact]
    public void A_cluster_in_one_of_three_zones_is_not_safe()
    {
        var run = new ZonedRun("aaabc");
        var selector = new Dictionary<string, string> { ["topology.kubernetes.io/zone"] = "a" };
        run.World.Change = spec => spec with { Scheduling = new() { NodeSelector = selector } };

        run.Run(3, 1, () => run.World.UntilAsync(() => run.World.ConditionOf("QuorumSafe")!.Reason == "OneZone", 1));
    }

    /// <summary>A seed takes the same course every time, so each loss hits the same placement.</summary>
    [Fact]
    [Trait("Suite", "Long")]
    public void The_condition_is_true_exactly_if_every_loss_of_a_node_or_a_zone_is_survived()
    {
        var safe = Enumerable.Range(0, 20).Count(seed =>
        {
            var random = new Random(seed);
            var zones = $"ab{random.GetString("abcc", random.Next(1, 4))}";
            var (shards, replicas) = (random.Next(3, 7), random.GetItems([0, 1, 1, 1, 1, 2], 1)[0]);
            var spread = random.Next(3) == 0 ? Spread.None : Spread.Preferred;
            var policy = random.Next(4) == 0 ? QuorumLossPolicy.Manual : QuorumLossPolicy.Auto;
            var places = zones.Distinct().Select(zone => $"{zone}").Concat(zones.Select((_, index) => $"host-{index}"));
            var isSafe = false;
            var fatal = places.FirstOrDefault(place =>
            {
                var (run, survives) = (new ZonedRun(zones, (ulong)seed), false);
                run.World.Change = spec =>
                    spec with { Scheduling = new() { Zones = spread }, Recovery = new() { QuorumLoss = policy } };
                run.Run(shards, replicas, async () =>
                {
                    isSafe = run.IsQuorumSafe;
                    var hosts = run.World.Kubernetes.Hosts.Where(host => host.Zone == place || host.Name == place);
                    hosts.ToList().ForEach(host => host.TurnOff());

                    // Candidates that split the votes stand again after a minute.
                    survives = await run.WatchAsync(100, () => run.AreAllSlotsWritable);
                });
                return !survives;
            });

            Assert.True(isSafe == fatal is null, $"seed {seed}: QuorumSafe is {isSafe}; the fatal loss: {fatal}");
            return isSafe;
        });

        Assert.InRange(safe, 4, 16);
    }
}
