using Slotwise.Entities;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Zones;

/// <summary>A slot stays open, so passes are rare. Then the zone of its master loses power.</summary>
public sealed class OpenSlotLossTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(NodeLossPolicy.Standard, false)]
    [InlineData(NodeLossPolicy.Standard, true)]
    [InlineData(NodeLossPolicy.Fast, false)]
    [InlineData(NodeLossPolicy.Fast, true)]
    public void The_successor_takes_no_write_before_it_knows_of_the_slot(NodeLossPolicy policy, bool losesTarget)
    {
        var run = new ZonedRun(nodeLoss: policy);
        var (world, slot) = (run.World, SlotHash.Of("a"));
        run.Run(6, 1, async () =>
        {
            var source = world.Server(world.MasterOf(5));
            var zone = run.HostOf(source).Zone;
            var target = run.Masters.First(one => one != source && (run.HostOf(one).Zone == zone) == losesTarget);
            var heir = world.Redis.Running.Single(server => server != source && server.Name[..^1] == source.Name[..^1]);
            await TellAsync(source, new("SET", "a", "one"), ClusterCommands.SetSlotMigrating(slot, target.View.Id));
            await TellAsync(
                target, ClusterCommands.SetSlotImporting(slot, source.View.Id), new("ASKING"), new("SET", "a", "two"));
            await world.UntilAsync(() => world.ConditionOf("Stalled")!.Reason == "KeyConflict", within: 90);
            await world.PassAsync(10);

            world.Kubernetes.Hosts.Where(host => host.Zone == zone).ToList().ForEach(host => host.TurnOff());

            run.Expect(await run.WatchAsync(40, () => heir.View.IsMaster), "nobody is promoted");
            Assert.True(heir.View.HoldsWritesBack);
            await world.PassAsync(0.05);
            Assert.Equal(SlotSet.Of(slot), heir.View.OpenSlots.Migrating);
            run.Expect(await run.WatchAsync(2, () => !heir.View.HoldsWritesBack), "writes are still held");
        });

        async Task TellAsync(ServerProcess server, params RedisCommand[] commands)
        {
            await using var session =
                await world.Redis.NodesFor("user").OpenAsync(server.ClientEndpoint, null, Patience, default);
            Assert.DoesNotContain(await session.ExecuteAsync(commands, Patience, default), reply => reply.IsError);
        }
    }
}
