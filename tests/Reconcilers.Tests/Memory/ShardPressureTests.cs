using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Redis.Sizes;
using static Slotwise.Reconcilers.Tests.Memory.PlayedServer;

namespace Slotwise.Reconcilers.Tests.Memory;

public sealed class ShardPressureTests
{
    readonly PlayedServer _master = new("master");
    readonly PlayedServer _replica = new("replica");
    readonly List<Intervention> _interventions = [];
    ShardPressure _pressure = new();
    WriteThrottle _pace = new();
    string[] _given = [];
    TimeSpan _now;

    [Fact]
    public void No_change_of_sizes_exceeds_the_limit_or_leaves_too_little_for_a_fork()
    {
        foreach (var random in Enumerable.Range(0, 60).Select(seed => new Random(seed)))
        {
            var test = new ShardPressureTests();
            var (server, rate, perPage) = (test._master, Math.Pow(10, 2.2 * random.NextDouble()), random.Next(2, 40));
            var (old, fresh, peak) = ((double)Configured, 0.0, 0.0);
            (server.CanDefragment, server.ReportsFragmentation) = (false, random.Next(2) == 0);

            // Old keys go first and in random order. Their page is free only when all its keys have gone.
            test.Run(seconds: 60, () =>
            {
                fresh += rate * 0.1 * test._pace.OpenFraction;
                server.Written += rate * 0.1 * test._pace.OpenFraction;
                old = Math.Clamp(server.MaxMemory - fresh, 0, old);
                fresh = Math.Min(fresh, server.MaxMemory);
                var pages = Configured * (1 - Math.Pow(1 - (old / Configured), perPage));
                (server.Keys, server.Fragmentation) = (old + fresh, pages - old);
                peak = Math.Max(peak, server.Resident);
            });

            var what = $"{rate:0} MB/s, {perPage} keys in a page: {peak:0} MiB at the peak";
            Assert.True(new ContainerMemory((long)peak << 20, Limit << 20).CanFork, what);
        }
    }

    [Theory]
    [InlineData("it is full", 384, 3, 0, 0)]
    [InlineData("most keys were deleted, and little is fragmented", 100, 30, 0, 0)]
    [InlineData("all keys were just flushed", 2, 0, 380, 0)]
    [InlineData("a client has not read a large reply yet", 384, 0, 0, 80)]
    public void A_healthy_server_is_left_alone(string why, int keys, int fragmentation, int freePages, int clients)
    {
        Run(2);

        (_master.Keys, _master.Fragmentation, _master.FreePages) = (keys, fragmentation, freePages);
        _master.Clients = clients;
        Run(5, () => Assert.Equal(1, _pace.OpenFraction));

        Assert.True(_master is { MaxMemory: Configured, IsDefragmenting: false } && _pressure.Pressure is null, why);
        Assert.Equal(freePages, _master.FreePages);
        Assert.Empty(_interventions);
    }

    [Theory]
    [InlineData("allkeys-lru", "", 12, false, false)]
    [InlineData("allkeys-lru", "", 24, true, false)]
    [InlineData("allkeys-lru", "", 44, true, true)]
    [InlineData("volatile-ttl", "", 44, true, true)]
    [InlineData("volatile-lru", "", 44, true, false)]
    [InlineData("noeviction", "", 44, true, false)]
    [InlineData("noeviction", "", 56, true, true)]
    [InlineData("allkeys-lru", "maxmemory", 44, true, false)]
    [InlineData("allkeys-lru", "maxmemory", 56, true, true)]
    public void Remedies_begin_in_their_order(
        string policy, string given, int mebibytes, bool isReported, bool isLowered)
    {
        (_master.Policy, _given) = (policy, [given]);
        Run(1);

        _master.Fragmentation = mebibytes;
        Run(1);

        Assert.True(_master.IsDefragmenting);
        Assert.Equal(isReported ? new(MemoryConsumer.Fragmentation, isLowered) : null, _pressure.Pressure);
        Assert.Equal(isLowered, _master.MaxMemory < Configured);
    }

    [Theory]
    [InlineData(5, 8, false)]
    [InlineData(40, 1, false)]
    [InlineData(150, 0.3, true)]
    public void Growth_is_throttled_only_if_evictions_could_come_too_late(int rate, double seconds, bool isThrottled)
    {
        var least = 1.0;
        Run(1);

        Run(seconds, () =>
        {
            _master.Fragmentation += rate * 0.1;
            least = Math.Min(least, _pace.OpenFraction);
        });

        Assert.Equal(isThrottled, Math.Min(least, _pace.OpenFraction) < 1);
    }

    [Fact]
    public void Free_pages_are_released_before_a_key_is_evicted_for_them()
    {
        Run(1);

        _master.FreePages = 70;
        Run(1, () => Assert.Equal(Configured, _master.MaxMemory));

        Assert.Equal(0, _master.FreePages);
    }

    [Fact]
    public void The_master_evicts_for_its_replica_and_gets_its_maxmemory_back()
    {
        Run(1);

        _replica.Fragmentation = 50;
        Run(8);
        Assert.InRange(_master.MaxMemory, 200, 330);

        _replica.Fragmentation = 0;
        Run(2);
        Assert.Equal(Configured, _master.MaxMemory);
        Assert.NotNull(_pressure.Pressure);

        Run(60);
        Assert.Null(_pressure.Pressure);
    }

    [Theory]
    [InlineData(Configured)]
    [InlineData(300)]
    public void A_new_operator_takes_no_key_from_a_server_until_that_grows(int maxMemory)
    {
        Run(1);
        (_master.MaxMemory, _master.Keys, _master.Fragmentation) = (maxMemory, maxMemory, 440 - maxMemory);

        (_pressure, _pace) = (new(), new());
        Run(120);
        Assert.Equal(maxMemory, _master.MaxMemory);

        _master.Fragmentation += 10;
        Run(1);
        Assert.InRange(_master.MaxMemory, 100, maxMemory - 10);
    }

    [Fact]
    public void A_short_peak_does_not_empty_a_cache()
    {
        Run(1);

        _master.Sockets = 80;
        Run(1, () => Assert.InRange(_master.MaxMemory, Configured * 0.9, Configured));
    }

    [Fact]
    public void A_new_operator_raises_a_maxmemory_that_its_predecessor_has_lowered_too_far()
    {
        (_master.MaxMemory, _master.Keys, _master.Fragmentation) = (300, 300, 115);

        Run(3);

        Assert.Equal(Configured, _master.MaxMemory);
    }

    [Fact]
    public void A_lower_maxmemory_from_a_reconcile_is_not_undone()
    {
        (_master.MaxMemory, _master.Keys) = (200, 200);

        Run(5);

        Assert.Equal(200, _master.MaxMemory);
    }

    [Fact]
    public void A_cache_keeps_enough_memory_to_take_writes()
    {
        Run(1);

        (_master.Keys, _master.Clients, _master.Connections, _master.Fragmentation) = (50, 20, 1000, 400);
        Run(30);

        Assert.InRange(_master.MaxMemory, 30, 40);
    }

    [Fact]
    public void The_overhead_that_every_full_server_has_is_not_named_as_the_cause()
    {
        Run(1);

        (_master.Fragmentation, _master.Sockets) = (22, 20);
        Run(1);

        Assert.Equal(new(MemoryConsumer.Fragmentation, IsLimiting: true), _pressure.Pressure);
    }

    [Fact]
    public void Socket_buffers_count_like_any_other_memory()
    {
        Run(1);

        _master.Sockets = 44;
        Run(1);

        Assert.Equal(new(MemoryConsumer.Sockets, IsLimiting: true), _pressure.Pressure);
        Assert.InRange(_master.ClientLimit!.Value, 22, 28);
        Assert.Equal((Limit - 44) << 20, _master.Track.ProcessLimit);
        Assert.Empty(_interventions);
    }

    [Theory]
    [InlineData(384, 25, 0, false)]
    [InlineData(100, 200, 0, false)]
    [InlineData(384, 5, 40, false)]
    [InlineData(384, 35, 0, true)]
    public void Scripts_are_flushed_only_if_they_endanger_the_server(
        int keys, int scripts, int fragmentation, bool isFlushed)
    {
        Run(1);

        (_master.Keys, _master.Scripts, _master.Fragmentation) = (keys, scripts, fragmentation);
        Run(1);

        Assert.Equal(isFlushed ? [Intervention.ScriptFlush] : [], _interventions);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(40, true)]
    public void A_frozen_replica_is_disconnected_only_if_its_buffer_does_not_fit(int fragmentation, bool isDropped)
    {
        (_master.Fragmentation, _master.ReplicaBuffer) = (fragmentation, 70);

        Run(1);

        Assert.Equal(isDropped ? [Intervention.ReplicaBuffer] : [], _interventions);
    }

    [Theory]
    [InlineData("activedefrag", false)]
    [InlineData("active-defrag-cycle-max", true)]
    [InlineData("maxmemory-clients", true)]
    [InlineData("cluster-link-sendbuf-limit", true)]
    public void A_setting_in_the_spec_stays_as_it_is(string name, bool isDefragmenting)
    {
        (_given, _master.Fragmentation) = ([name], 25);
        var before = _master.Settings.GetValueOrDefault(name);

        Run(1);

        Assert.Equal(before, _master.Settings.GetValueOrDefault(name));
        Assert.Equal(isDefragmenting, _master.IsDefragmenting);
    }

    [Theory]
    [InlineData("an empty server", 2, 1, 0, 0, 355, 360)]
    [InlineData("a half-full server", 192, 1, 0, 0, 165, 170)]
    [InlineData("a full server", 384, 1, 0, 0, 52, 56)]
    [InlineData("a stalled reader that has displaced keys", 304, 1, 80, 0, 52, 56)]
    [InlineData("5,000 new connections", 204, 5000, 180, 130, 260, 390)]
    public void Clients_may_take_what_the_container_and_the_keys_can_spare(
        string what, int keys, int connections, int clients, int untouched, int least, int most)
    {
        Run(1);

        (_master.Keys, _master.Connections) = (keys, connections);
        (_master.Clients, _master.Untouched) = (clients, untouched);

        Run(1);

        Assert.True(_master.ClientLimit >= least && _master.ClientLimit <= most, $"{what}: {_master.ClientLimit}");
    }

    [Theory]
    [InlineData("noeviction", 4, 54)]
    [InlineData("noeviction", 6, 38)]
    [InlineData("allkeys-lru", 60, 54)]
    public void Buffers_may_not_make_a_server_refuse_writes_for_long(string policy, int seconds, int limit)
    {
        Run(1);

        (_master.Policy, _master.Keys, _master.Clients) = (policy, 334, 50);

        Run(seconds);

        Assert.InRange(_master.ClientLimit!.Value, limit - 2, limit + 2);
    }

    [Theory]
    [InlineData(74, 0)]
    [InlineData(0, 80)]
    public void Pages_that_the_allocator_still_holds_do_not_change_the_limit_for_clients(int evicted, int ofBuffers)
    {
        Run(1);

        (_master.Keys, _master.FreePages, _master.Connections) = (Configured - evicted, evicted + ofBuffers, 1000);
        Run(0.1);

        Assert.InRange(_master.ClientLimit!.Value, 52, 58);
    }

    [Fact]
    public void A_replica_is_prepared_for_the_connections_of_its_master_until_they_have_arrived()
    {
        _master.Connections = 8000;
        Run(1);
        Assert.InRange(_replica.ClientLimit!.Value, 8000 * 37 / 1024, 400);

        _replica.IsMaster = true;
        Run(4);
        Assert.InRange(_replica.ClientLimit!.Value, 8000 * 37 / 1024, 400);

        Run(2);
        Assert.InRange(_replica.ClientLimit!.Value, 52, 56);
    }

    [Fact]
    public void A_replica_that_serves_reads_lets_a_stalled_reader_have_only_its_headroom()
    {
        _master.Connections = 8000;

        Run(1, () => _replica.Reads++);

        Assert.InRange(_replica.ClientLimit!.Value, 52, 56);
    }

    [Theory]
    [InlineData(false, "30 120 480")]
    [InlineData(true, "480 1920 7680")]
    public void A_server_that_stays_fragmented_is_replaced_ever_more_rarely(bool canDefragment, string delays)
    {
        _replica.CanDefragment = canDefragment;
        var waited = new List<double>();
        foreach (var process in Enumerable.Range(0, 3))
        {
            (_replica.Process, _replica.Fragmentation) = ($"{process}", 0);
            Run(2);
            var began = _now;
            for (_replica.Fragmentation = 50; _pressure.ToCompact is []; _now += TimeSpan.FromSeconds(0.9))
            {
                Run(0.1);
            }

            waited.Add(Math.Round((_now - began).TotalSeconds / 10) * 10);
            Assert.Equal(["replica"], _pressure.ToCompact);
        }

        Assert.Equal(delays, string.Join(' ', waited));
    }

    [Fact]
    public void A_server_stays_due_for_replacement_until_it_is_no_longer_fragmented()
    {
        _replica.CanDefragment = false;
        Run(2);
        _replica.Fragmentation = 50;
        Run(35);

        _replica.Fragmentation = 25;
        Run(10, () => Assert.Equal(["replica"], _pressure.ToCompact));
        Assert.Equal(Configured, _master.MaxMemory);
        _replica.Fragmentation = 0;
        Run(1);

        Assert.Empty(_pressure.ToCompact);
    }

    [Fact]
    public void Short_peaks_of_fragmentation_replace_no_server()
    {
        _replica.CanDefragment = false;
        Run(2);
        foreach (var (mebibytes, seconds) in new[] { (50, 20), (25, 10), (50, 20), (25, 10) })
        {
            _replica.Fragmentation = mebibytes;
            Run(seconds, () => Assert.Empty(_pressure.ToCompact));
            Assert.Equal(mebibytes == 50, _master.MaxMemory < Configured);
        }
    }

    [Fact]
    public void Fragmentation_that_costs_no_capacity_replaces_no_server()
    {
        (_master.CanDefragment, _master.Fragmentation) = (false, 25);

        Run(120, () => Assert.Empty(_pressure.ToCompact));

        Assert.NotNull(_pressure.Pressure);
    }

    [Theory]
    [InlineData("redis_version:7.0.15", 0, true)]
    [InlineData("redis_version:7.2.5", 0, false)]
    [InlineData("redis_version:7.2.6", 0, true)]
    [InlineData("redis_version:7.4.5", 0, false)]
    [InlineData("redis_version:7.4.6", 9, true)]
    [InlineData("redis_version:8.0.3", 0, false)]
    [InlineData("redis_version:8.2.1", 0, false)]
    [InlineData("redis_version:8.2.2", 0, true)]
    [InlineData("redis_version:8.10.5", 9, false)]
    [InlineData("redis_version:8.12.0", 9, true)]
    [InlineData("valkey_version:7.2.8", 0, false)]
    [InlineData("valkey_version:7.2.9", 0, true)]
    [InlineData("valkey_version:8.1.11", 0, false)]
    [InlineData("valkey_version:8.1.12", 0, true)]
    [InlineData("valkey_version:9.0.8", 0, false)]
    [InlineData("valkey_version:9.1.0", 0, false)]
    [InlineData("valkey_version:9.1.5", 0, true)]
    [InlineData("valkey_version:9.2.1", 0, false)]
    [InlineData("valkey_version:9.2.2", 0, true)]
    public void A_server_that_defragmentation_can_crash_is_replaced_instead(string version, int hashes, bool isSafe)
    {
        (_replica.Version, _replica.HashesWithTtls) = (version, hashes);
        Run(1);

        _replica.Fragmentation = 50;
        Run(35, () => Assert.True(isSafe || !_replica.IsDefragmenting));

        Assert.Equal(isSafe, _replica.IsDefragmenting);
        Assert.Equal(isSafe ? [] : ["replica"], _pressure.ToCompact);
    }

    [Theory]
    [InlineData("", true, false)]
    [InlineData("", false, false)]
    [InlineData("active-defrag-cycle-max", true, false)]
    [InlineData("activedefrag", true, true)]
    public void An_earlier_guards_defragmentation_is_disabled_if_unsafe(string given, bool isLinkUp, bool staysOn)
    {
        _replica.Fragmentation = 25;
        Run(1);
        Assert.True(_replica.IsDefragmenting);

        (_pressure, _given, _replica.Version, _replica.IsLinkUp) = (new(), [given], "valkey_version:9.1.0", isLinkUp);
        Run(1);

        Assert.Equal(staysOn, _replica.IsDefragmenting);
    }

    [Fact]
    public void Defragmentation_that_the_user_has_enabled_by_hand_stays_on()
    {
        _master.Version = "valkey_version:9.1.0";
        _master.Obey(ServerCommands.ConfigSet("activedefrag", "yes"));

        Run(1);

        Assert.True(_master.IsDefragmenting);
    }

    [Theory]
    [InlineData("8.8.0", 384, 32)]
    [InlineData("7.0.15", 384, 17)]
    [InlineData("7.0.15", 10, 32)]
    public void The_bus_admits_a_large_message_if_all_its_copies_fit(string version, int keys, int limit)
    {
        (_master.Version, _master.Keys) = ($"redis_version:{version}", keys);
        Run(1);

        // The message takes seconds to reach a distant peer.
        _master.Bus = 15;
        Run(5, () => Assert.Equal(limit, _master.BusLimit));
    }

    [Theory]
    [InlineData("8.8.0", 1)]
    [InlineData("7.0.15", 1)]
    [InlineData("7.0.15", 3)]
    public void The_backlog_of_frozen_peers_evicts_no_key_of_a_nearly_full_cache(string version, int copies)
    {
        (_master.Version, _master.Keys) = ($"redis_version:{version}", Configured * 0.95);
        Run(1);
        var usual = _master.BusLimit;

        // Now and then, a socket takes a little of the backlog.
        var polls = 0;
        Run(30, () =>
        {
            var growth = ++polls % 5 == 0 ? -0.1 : 0.5;
            _master.Bus = _master.Bus / copies > _master.BusLimit ? 0 : Math.Max(0, _master.Bus + (growth * copies));
            Assert.InRange(_master.Keys + _master.Bus, 0, _master.MaxMemory);
        });
        Assert.True(_pressure.HasStalledBus(_now));
        _master.Bus = 0;
        Run(11);

        Assert.Equal(usual, _master.BusLimit);
    }

    [Fact]
    public void Bursts_of_a_healthy_publisher_do_not_keep_the_bus_limit_low_after_a_stall()
    {
        _master.Keys = Configured * 0.95;
        Run(1);
        var usual = _master.BusLimit;
        Run(3, () => _master.Bus += 0.3);
        Assert.InRange(_master.BusLimit, 1, usual - 1);

        var polls = 0;
        Run(75, () => _master.Bus = ++polls % 2 * 1.9);

        Assert.Equal(usual, _master.BusLimit);
    }

    [Fact]
    public void Holes_that_a_bus_backlog_has_left_are_not_reported_as_fragmentation()
    {
        Run(1);

        (_master.Keys, _master.Bus, _master.Fragmentation) = (Configured - 30, 30, 44);
        Run(1);
        _master.Bus = 0;
        Run(40, () => Assert.Equal(MemoryConsumer.ClusterBus, _pressure.Pressure?.Consumer));

        Assert.Empty(_pressure.ToCompact);
    }

    /// <summary>Polls ten times a second.</summary>
    void Run(double seconds, Action? beforeEachPoll = null)
    {
        var policy = new MemoryPolicy((long)Configured << 20, _given) { Peers = 5, LargestMessage = 32 << 20 };
        foreach (var _ in Enumerable.Range(0, (int)Math.Round(seconds * 10)))
        {
            _now += TimeSpan.FromSeconds(0.1);
            beforeEachPoll?.Invoke();
            _master.Answer(_now);
            _replica.Answer(_now);
            _pace.Advance(_master.Track, [_replica.Track], bufferLimit: null, awaitsReplica: false, policy);
            foreach (var remedy in _pressure.Advance(_master.Track, [_replica.Track], policy))
            {
                (remedy.Server == _master.Track ? _master : _replica).Obey(remedy.Command);
                _interventions.AddRange(remedy.Intervention is { } kind ? [kind] : []);
            }
        }
    }
}
