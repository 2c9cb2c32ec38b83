using Slotwise.Redis.Sizes;
using static Slotwise.Reconcilers.Tests.Memory.PlayedShard;

namespace Slotwise.Reconcilers.Tests.Memory;

public sealed class WriteThrottleTests
{
    [Fact]
    public void No_fork_exceeds_the_limit_and_every_copy_ends()
    {
        foreach (var random in Enumerable.Range(0, 300).Select(seed => new Random(seed)))
        {
            var limit = (512 * Mega) << random.Next(6);
            var resident = (long)(limit * (0.3 + (0.5 * random.NextDouble())));
            var shard = new PlayedShard(limit, resident)
            {
                Rate = Math.Pow(10, 2 + (3.3 * random.NextDouble())),
                BytesPerWrite = random.Next(0, 3 * 4096),
                BufferLimit = (limit - resident) * 2 / 3,
            };
            shard.Run(3);

            shard.Copy(seconds: (double)resident / Mega / random.Next(50, 400));

            var what = $"{limit / Mega} MiB, {resident / Mega} used, {shard.Rate:0}/s, {shard.BytesPerWrite} B each";
            Assert.True(shard.Peak < limit, $"{what}: {shard.Peak / Mega:0} MiB at the peak");
            Assert.True(shard.LongestLag < shard.BufferLimit, $"{what}: the buffer overflows");
            Assert.False(shard.WasExhausted, $"{what}: the copy is given up");
        }
    }

    [Theory]
    [InlineData("the fork can copy every page", 800, 20_000)]
    [InlineData("the writes are light", 1600, 1000)]
    [InlineData("nobody writes", 1980, 0)]
    public void Writes_keep_their_speed_where_the_room_suffices(string why, int used, int rate)
    {
        var shard = new PlayedShard(2048 * Mega, used * Mega) { Rate = rate };
        shard.Run(3);

        shard.Copy(seconds: 8);

        Assert.True(rate == 0 || shard.LeastShare == 1, why);
        Assert.False(shard.WasExhausted, why);
    }

    [Theory]
    [InlineData(512, true)]
    [InlineData(4096, false)]
    public void Writes_that_wait_for_a_slow_disk_stay_within_the_limit(int limit, bool isSlowed)
    {
        var shard = new PlayedShard(limit * Mega, limit * Mega * 65 / 100) { Rate = 120_000 };
        shard.Run(3);

        shard.StallDisk();

        Assert.InRange(shard.Peak, 0, new ContainerMemory(0, limit * Mega).Ceiling);
        Assert.Equal(isSlowed, shard.LeastShare < 1);
    }

    [Fact]
    public void Writes_to_a_few_keys_are_slowed_only_until_the_fork_has_shown_that_they_copy_little()
    {
        var shard = new PlayedShard(2048 * Mega, 1600 * Mega) { Rate = 15_000, BytesPerWrite = 10 };
        shard.Run(3);

        shard.Copy(seconds: 12);

        Assert.True(shard.LeastShare < 1);
        Assert.Equal(1, shard.Pace.OpenFraction);
    }

    [Theory]
    [InlineData("the last fork copied little", 20_000, 10, true, false)]
    [InlineData("the last fork copied much", 20_000, 5000, true, true)]
    [InlineData("the pod could not abort the fork if the writes changed", 20_000, 10, false, true)]
    [InlineData("other writes at this rate would outrun the pod's watch", 100_000, 10, true, true)]
    public void A_later_fork_is_throttled_only_if_it_may_copy_much(
        string why, int rate, int bytesPerWrite, bool podEndsForks, bool isThrottled)
    {
        var shard = new PlayedShard(1024 * Mega, 640 * Mega) { Rate = rate, BytesPerWrite = bytesPerWrite };
        shard.PodEndsForks = podEndsForks;
        shard.Run(3);
        shard.Dump(seconds: 8);
        shard.IsReplicaInSync = true;
        shard.Run(20);
        shard.LeastShare = 1;

        shard.Dump(seconds: 8);

        Assert.True(isThrottled == shard.LeastShare < 1, why);
    }

    [Fact]
    public void A_copy_is_given_up_before_the_limit_if_the_waiting_writes_alone_exhaust_the_room()
    {
        var shard = new PlayedShard(512 * Mega, 400 * Mega) { Rate = 50_000, Waiting = 2000 };
        shard.Run(3);

        shard.Copy(seconds: 20);

        Assert.True(shard.WasExhausted);
        Assert.InRange(shard.Peak, 0, 512 * Mega);
    }

    [Theory]
    [InlineData(100, 20, 0.5)]
    [InlineData(1000, 3, 0.5)]
    [InlineData(2000, 20, 3)]
    public void A_fork_that_has_to_end_gets_pauses_that_are_as_short_as_its_room_allows(
        int waiting, int seconds, double longestWait)
    {
        var shard = new PlayedShard(512 * Mega, 320 * Mega) { Rate = 20_000, Waiting = waiting };
        shard.Run(3);

        shard.Dump(seconds);

        Assert.InRange(shard.Peak, 0, new ContainerMemory(0, 512 * Mega).Ceiling);
        Assert.InRange(shard.LongestWait, 0.1, longestWait);
    }

    [Fact]
    public void Writes_wait_for_a_slow_replica_before_its_buffer_overflows()
    {
        var shard = new PlayedShard(2048 * Mega, 100 * Mega) { Rate = 50_000, ReplicaRate = 20_000 };
        shard.BufferLimit = 64 * Mega;

        shard.Run(60);

        Assert.InRange(shard.LongestLag, 1, shard.BufferLimit);
    }

    [Fact]
    public void Writes_do_not_wait_for_a_frozen_replica()
    {
        var shard = new PlayedShard(2048 * Mega, 100 * Mega) { Rate = 50_000, ReplicaRate = 0 };
        shard.BufferLimit = 64 * Mega;

        shard.Run(5);

        Assert.Equal(1, shard.LeastShare);
    }

    [Fact]
    public void Copies_that_keep_failing_wait_longer_each_time_until_a_replica_has_caught_up()
    {
        var shard = new PlayedShard(2048 * Mega, 100 * Mega) { Rate = 5000 };
        shard.Pace.FullSyncs.LongestDelay = TimeSpan.FromMinutes(5);
        var delays = new List<double>();

        for (var copies = 0; copies < 9; copies++)
        {
            shard.Copy(seconds: 1);
            delays.Add(shard.Pace.FullSyncs.Delay.TotalSeconds);
        }

        shard.IsReplicaInSync = true;
        shard.Run(2);
        Assert.Equal([0, 0, 15, 30, 60, 120, 240, 300, 300], delays);
        Assert.Equal(TimeSpan.Zero, shard.Pace.FullSyncs.Delay);
    }

    [Fact]
    public void After_a_failed_copy_writes_are_slowed_just_before_the_next_fork()
    {
        var shard = new PlayedShard(512 * Mega, 400 * Mega) { Rate = 20_000 };
        Enumerable.Range(0, 3).ToList().ForEach(_ => shard.Copy(seconds: 1));
        shard.IsReplicaWaiting = true;

        shard.Run(10);
        Assert.Equal(1, shard.Pace.OpenFraction);

        shard.Run(4);
        Assert.InRange(shard.Pace.OpenFraction, 0, 0.1);
    }

    [Fact]
    public void The_limits_that_messages_name_do_what_they_promise()
    {
        foreach (var resident in Enumerable.Range(1, 400).Select(step => step * step * Mega / 3))
        {
            var memory = new ContainerMemory(resident, Limit: resident);

            Assert.False(memory.CanFork);
            Assert.True((memory with { Limit = memory.LimitToFork }).CanFork);
            Assert.False((memory with { Limit = memory.LimitForFullSpeed }).IsTight);
        }
    }
}
