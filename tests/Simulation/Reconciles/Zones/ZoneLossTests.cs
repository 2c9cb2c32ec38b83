using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis;
using Slotwise.Simulation.Laws;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Zones;

/// <summary>Four shards in three zones lose the zone with half of the masters.</summary>
public sealed class ZoneLossTests
{
    readonly ZonedRun _run = new();

    [Theory]
    [InlineData(NodeLossPolicy.Standard, 45)]
    [InlineData(NodeLossPolicy.Fast, 5)]
    public void All_slots_take_writes_again_after_a_loss_of_power(NodeLossPolicy policy, int seconds)
    {
        var run = new ZonedRun(nodeLoss: policy);
        run.Run(4, 1, async () =>
        {
            Assert.True(run.IsQuorumSafe);

            run.FullestZone.ForEach(host => host.TurnOff());
            Assert.Equal(2, run.Masters.Count);

            run.Expect(await run.WatchAsync(seconds, () => run.AreAllSlotsWritable), "some slots take no writes");
            run.Expect(!await run.WatchAsync(30, () => !run.AreAllSlotsWritable), "writes stop again");
        });
    }

    [Fact]
    public void Ready_tells_within_seconds_and_counts_no_slot_of_a_master_that_is_down()
    {
        _run.World.Change = spec => spec with { Recovery = new() { QuorumLoss = QuorumLossPolicy.Manual } };
        _run.Run(4, 1, async () =>
        {
            Assert.False(_run.IsQuorumSafe);

            _run.FullestZone.ForEach(host => host.TurnOff());

            _run.Expect(await _run.WatchAsync(10, () => !_run.World.IsReady), "it is still Ready");
            await _run.WatchAsync(40);
            Assert.Contains(" 0 of 16384 slots are served", _run.World.ConditionOf("Ready")!.Message);
        });
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Masters_that_are_only_cut_off_never_write_beside_their_successors(bool inward, bool outward) =>
        _run.Run(4, 1, async () =>
        {
            var (_, left) = _run.Cut(_run.FullestZone, inward, outward);

            _run.Expect(await _run.WatchAsync(45, () => ServeAll(left)), "some slots take no writes");
            _run.World.Network.MendAll();

            _run.Expect(await _run.WatchAsync(90, () => _run.World.IsReady), "it does not heal");
            Assert.True(ServeAll(left));
        });

    [Fact]
    public void Masters_that_are_cut_off_with_a_raised_timeout_are_replaced_only_after_that_timeout() =>
        _run.Run(4, 1, async () =>
        {
            var (_, left) = _run.Cut(_run.FullestZone);
            var raised = new RaisedTimeout(TimeSpan.FromSeconds(15), _run.World.Simulator.Time.GetUtcNow());
            var note = AnnotationChanges.Patch([RaisedTimeout.Annotation.To(raised)], null);
            var patch = new JsonObject { ["metadata"] = note };
            var set = _run.World.Kubernetes.Store.List<V1StatefulSet>().First().Metadata;
            _run.World.Kubernetes.Store.Patch<V1StatefulSet>(set.NamespaceProperty, set.Name!, patch, null, "test");

            _run.Expect(!await _run.WatchAsync(180, () => ServeAll(left)), "the other half may still take writes");
            _run.Expect(await _run.WatchAsync(45, () => ServeAll(left)), "some slots take no writes");
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nobody_is_promoted_while_one_server_reaches_both_sides(bool isMaster) => _run.Run(4, 1, async () =>
    {
        var masters = _run.Masters;
        var (lost, left) = _run.Cut(_run.FullestZone);
        var bridge = left.First(server => masters.Contains(server) == isMaster);
        lost.ForEach(server => _run.World.Network.Mend(bridge.Address, server.Address));

        await _run.WatchAsync(50);

        Assert.Equal(masters, _run.Masters);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    public void An_operator_on_the_other_side_makes_no_second_majority(int later) => _run.Run(4, 1, async () =>
    {
        var (lost, left) = _run.Cut(_run.FullestZone);
        _run.Expect(await _run.WatchAsync(45, () => _run.Masters.Count > 4), "nobody is promoted");
        await _run.WatchAsync(later);
        Assert.Contains(lost, server => !server.View.IsMaster);

        lost.ForEach(server => _run.World.Network.Mend(_run.World.Operator.Address, server.Address));
        left.ForEach(server => _run.World.Network.Cut(_run.World.Operator.Address, server.Address));
        await _run.WatchAsync(40);

        Assert.Equal(2, lost.Count(server => server.View.IsMaster));
        Assert.True(ServeAll(left));
    });

    [Fact]
    public void A_handover_into_the_zone_that_its_loss_interrupts_holds_up_no_promotion() => _run.Run(4, 1, async () =>
    {
        var zone = _run.FullestZone;
        var replica = _run.World.Redis.Running.First(one => !one.View.IsMaster && zone.Contains(_run.HostOf(one)));
        var isLost = false;
        _run.World.Kubernetes.Caches.StatefulSets.AddHandler((_, set) =>
        {
            if (!isLost && FailoverHistory.Of(set).Last?.Candidate == replica.View.Id)
            {
                isLost = true;
                zone.ForEach(host => host.TurnOff());
            }
        });

        var user = _run.World.Kubernetes.User;
        await ObjectReference.Of(await user.GetAsync<V1Pod>("default", replica.Name, default))
            .AnnotateAsync<V1Pod>(user, HandoverRequest.Annotation.To(_run.World.Simulator.Time.GetUtcNow()), default);

        _run.Expect(await _run.WatchAsync(90, () => isLost), "no handover begins");
        Assert.Equal(2, _run.Masters.Count);
        _run.Expect(await _run.WatchAsync(45, () => _run.AreAllSlotsWritable), "some slots take no writes");
    });

    [Fact]
    public void An_operator_that_comes_too_late_for_elections_promotes_both_replicas() => _run.Run(4, 1, async () =>
    {
        _run.World.Operator.Stop();
        _run.FullestZone.ForEach(host => host.TurnOff());
        await _run.World.PassAsync(280);

        _run.World.Operator.Start();

        _run.Expect(await _run.WatchAsync(45, () => _run.AreAllSlotsWritable), "some slots take no writes");
    });

    [Fact]
    [Trait("Suite", "Long")]
    public void A_cut_that_heals_around_the_promotion_makes_no_second_writer()
    {
        var replaced = Enumerable.Range(0, 24).Count(index =>
        {
            var (run, isReplaced) = (new ZonedRun(seed: (ulong)index), false);
            run.Run(4, 1, async () =>
            {
                var masters = run.Masters;
                run.Cut(run.FullestZone);
                await run.WatchAsync(27 + (index * 0.4));
                run.World.Network.MendAll();
                run.Expect(await run.WatchAsync(90, () => run.World.IsReady), "it does not heal");
                isReplaced = !masters.SequenceEqual(run.Masters);
            });
            return isReplaced;
        });

        Assert.InRange(replaced, 1, 23);
    }

    static bool ServeAll(List<ServerProcess> servers) => SlotSet.UnionOf(servers.Select(OneWriter.Writable)).IsFull;
}
