using Slotwise.Data.History.Reading;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Data.Tests.History;

/// <summary>One history through all that a cluster and its archiver meet, compared with a writer's notes.</summary>
public sealed class AnySecondTests
{
    const int Batches = 4;
    const int SlotsInBatch = 800;

    [Theory(Explicit = true)]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task Twenty_random_seconds_have_what_was_acknowledged(string server)
    {
        await using var rig = await ArchiveRig.StartAsync(server, shards: 3, replicas: 1);
        rig.Files.Key = new("a key"u8);
        rig.Limits = rig.Limits with { SegmentSeconds = 2 };
        await using var writer = new NotingWriter(rig.Cluster.Nodes[1].Server.Endpoint);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();

        await FailOverAsync(rig, writer, archiver);
        await archiver.KillAsync();
        archiver = rig.Start();
        await archiver.AwaitSecondAsync();

        rig.IsStoreAway = true;
        await archiver.AwaitProblemAsync("the store is away");
        var awayAt = DateTimeOffset.UtcNow;
        await Task.Delay(5000);
        var backAt = DateTimeOffset.UtcNow;
        rig.IsStoreAway = false;
        await archiver.AwaitSecondAsync();
        Assert.Equal(3, rig.Bases);

        var amidMoves = await GrowAndShrinkAsync(rig, server, writer, archiver);
        await ArchiveRig.UntilAsync(() => rig.Seconds.Count > 20);
        await writer.StopAsync();
        var last = await archiver.AwaitSecondAsync();
        await archiver.StopAsync();

        await using var target = await LocalCluster.StartAsync(server, shards: 2);
        var seconds = rig.Seconds.ToArray();
        new Random(70).Shuffle(seconds);
        var inOutage = seconds.First(second => second > awayAt && second < backAt);
        foreach (var second in seconds[..20].Union([.. amidMoves, inOutage]).Append(last))
        {
            await rig.RestoreAsync(second, target);
            await writer.AssertAsync(target, rig.Catalogue.Find(second).Second);
        }

        // The comparison can fail.
        await Assert.ThrowsAsync<Xunit.Sdk.TrueException>(
            () => writer.AssertAsync(target, rig.Catalogue.Find(inOutage).Second));
    }

    /// <summary>A handover to node 5 under load, and then its death.</summary>
    static async Task FailOverAsync(ArchiveRig rig, NotingWriter writer, RunningArchiver archiver)
    {
        var replica = await rig.IdAsync(5);
        foreach (var voter in rig.Cluster.Masters)
        {
            await LocalCluster.UntilAsync(
                async () => (await voter.ExecuteAsync(ClusterCommands.Nodes)).Find(replica) is { IsReplica: true });
        }

        await rig.Cluster.RunOnAsync(5, "CLUSTER", "FAILOVER");
        await rig.AwaitInfoAsync(2, info => info.IsMasterLinkUp);
        await archiver.AwaitSecondAsync();
        await writer.HoldAsync(async () =>
        {
            await rig.AwaitReplicaAsync(2, master: 5);
            await rig.Cluster.Nodes[5].Server.KillAsync();
        });
        await archiver.AwaitProblemAsync("does not answer");
        await rig.Cluster.RunOnAsync(2, "CLUSTER", "FAILOVER", "TAKEOVER");
        await archiver.AwaitSecondAsync();
    }

    /// <summary>The slots return to their first masters. One new shard has a replica, and one has none.</summary>
    /// <returns>A second from the middle of each way.</returns>
    static async Task<List<DateTimeOffset>> GrowAndShrinkAsync(
        ArchiveRig rig, string server, NotingWriter writer, RunningArchiver archiver)
    {
        var seconds = new List<DateTimeOffset>();
        int[] added =
        [
            await rig.Cluster.AddAsync(server, master: null, ArchiveRig.Directives),
            await rig.Cluster.AddAsync(server, master: null, ArchiveRig.Directives),
        ];
        var replica = await rig.Cluster.AddAsync(server, added[0], ArchiveRig.Directives);
        foreach (var grows in new[] { true, false })
        {
            for (var batch = 0; batch < 2 * Batches; batch++)
            {
                var old = batch % 2;
                var first = (old * 5462) + (batch / 2 * SlotsInBatch);
                var slots = SlotSet.FromRange(first, first + SlotsInBatch - 1);
                await MoveAsync(rig, slots, grows ? old : added[old], grows ? added[old] : old);
                await Task.Delay(400);
                if (batch == Batches)
                {
                    seconds.Add(await archiver.AwaitSecondAsync());
                }
            }

            await archiver.AwaitSecondAsync();

            // On Redis 7.0, ordinary moves cast no doubt on the slots that stay.
            var chains = StoredRun.Merge(StoredRun.ReadAll(rig.Files.Store, _ => true, default))!.Chains;
            Assert.False(grows && chains.Any(one => one.Doubt is { Trusted: [_] } || one.Stale.Overlaps(one.Slots)));
        }

        await writer.HoldAsync(
            () => Task.WhenAll(added.Append(replica).Select(node => rig.Cluster.Nodes[node].Server.KillAsync())));
        return seconds;
    }

    /// <summary>Atomically where the server can, and else as the operator does it key by key.</summary>
    static async Task MoveAsync(ArchiveRig rig, SlotSet slots, int from, int to)
    {
        var source = rig.Cluster.Nodes[from].Connection;
        var target = rig.Cluster.Nodes[to].Connection;
        var move = new SlotMove
        {
            Source = new(source, await rig.IdAsync(from)),
            Target = new(target, await rig.IdAsync(to)),
            Slots = slots,
            MaxStall = TimeSpan.FromSeconds(10),
        };
        await rig.AwaitOwnerAsync(to, slots, move.Source.Id);
        await rig.AwaitOwnerAsync(from, SlotSet.Empty, move.Target.Id);
        var method = await source.ExecuteAsync(SlotJobCommands.Method);
        await LocalCluster.UntilAsync(async () => method switch
        {
            SlotMoveMethod.RedisTask => await AcceptsAsync(target, SlotJobCommands.StartRedisTask(slots)),
            SlotMoveMethod.ValkeyJob =>
                await AcceptsAsync(source, SlotJobCommands.StartValkeyJob(slots, move.Target.Id)),
            _ => (await new SetSlotMover(TimeProvider.System).MoveAsync(move, default)).Moved == slots,
        });
        await rig.AwaitOwnerAsync(from, slots, move.Target.Id);

        static async Task<bool> AcceptsAsync(RedisConnection node, RedisCommand command) =>
            !(await node.ExecuteAsync([command]))[0].IsError;
    }
}
