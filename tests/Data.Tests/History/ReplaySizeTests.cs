using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Stores;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>What a replay takes of disks, memory and the store. The tests share one history of three shards.</summary>
public sealed class ReplaySizeTests(ReplaySizeTests.History history)
    : IClassFixture<ReplaySizeTests.History>, IDisposable
{
    const int Keys = 3000;

    static readonly ProcessHost Broken = new("/nonexistent");

    readonly TestStore _files = history.Copy();

    MomentReplay Replay => new(_files.NewestSecond, _files.Key, [ArchiveRig.HostOf("redis 7.0")]);

    List<string> Parked => [.. _files.Store.List("_history.", default).Select(one => one.Name).Where(IsParked)];

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Replayed_shards_wait_in_the_store_for_later_pods_of_their_restore()
    {
        var first = Replay with { Restore = "one" };
        first.Run(default).Dispose();
        Assert.Equal(6, Parked.Count);
        Assert.InRange(first.Scratch.Peak, 1, history.StreamBytes);

        using var later = (Replay with { Restore = "one", Hosts = [Broken] }).Run(default);

        Assert.Equal(Keys, Count(later));
        Assert.Throws<TransferException>(() => (Replay with { Restore = "two", Hosts = [Broken] }).Run(default));
        Assert.Throws<TransferException>(
            () => (later.Files[0] with { Key = null }).Read(one => one.ReadByte(), null, default));
        later.Discard();
        Assert.Empty(Parked);
    }

    [Fact]
    public void What_a_cancelled_restore_has_left_goes_after_two_days()
    {
        (Replay with { Restore = "one", Choice = new(null, ["key:1"]) }).Run(default).Dispose();
        var now = DateTimeOffset.UtcNow;

        ReplayedShardCache.RemoveAbandoned(_files.Store, TestStore.Owner, now.AddDays(2).ToUnixTimeSeconds(), default);
        Assert.Equal(2, Parked.Count);
        ReplayedShardCache.RemoveAbandoned(_files.Store, TestStore.Owner, now.AddDays(3).ToUnixTimeSeconds(), default);
        Assert.Empty(Parked);
    }

    [Fact]
    public void A_store_that_takes_no_file_costs_scratch_space_and_a_lack_of_that_is_named()
    {
        _files.Store = new RefusingStore(_files.Store);
        using var replayed = (Replay with { Restore = "one" }).Run(default);
        Assert.Equal(Keys, Count(replayed));

        var cramped = Replay with { Restore = "one", Scratch = new(new()) { Measure = () => (1000, 1L << 30) } };
        var error = Assert.Throws<TransferException>(() => cramped.Run(default));

        Assert.Equal(Failure.NoScratchSpace, error.Reason);
        Assert.Matches(
            "needs up to .*, as .* does not let it write .* set spec.restoreFrom.job.scratch.size to [0-9]+Mi",
            error.Message);
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(10, false)]
    public void On_a_node_that_is_nearly_full_only_the_requested_space_is_used(int requestedMebibytes, bool fits)
    {
        var room = new ScratchSpace(new() { RequestedScratch = requestedMebibytes << 20 })
        {
            Measure = () => (1L << 30, 10L << 30),
        };

        Assert.Equal(fits, TransferException.Catch(() => room.Reserve(50 << 20, 50 << 20)) is null);
    }

    [Fact]
    public void One_key_needs_one_shard_and_only_that_key_is_kept()
    {
        var slot = SlotHash.Of("key:7");
        foreach (var shard in _files.NewestSecond.Second.Shards.Where(one => !one.Cut.Slots.Contains(slot)))
        {
            _files.Store.Delete(shard.Base.File, default);
        }

        using var replayed = (Replay with { Choice = new(null, ["key:7", "cart:{key:7}:*"]) }).Run(default);

        Assert.Equal(1, Count(replayed));
        Assert.Equal(Keys - 1, Assert.Single(replayed.Files).Provenance.OmittedKeys);
    }

    [Theory]
    [InlineData("a", "a")]
    [InlineData(@"a\*b", "a*b")]
    [InlineData("cart:{42}:*", "42")]
    [InlineData("cart:*:{42}", null)]
    [InlineData("{4?}", null)]
    [InlineData("{}{42}*", null)]
    [InlineData("[ab]", null)]
    public void A_pattern_has_a_slot_only_if_all_its_keys_share_one(string pattern, string? key) => Assert.Equal(
        key is null ? SlotSet.Full : SlotSet.Of(SlotHash.Of(key)), new KeyChoice(null, [pattern]).FindPossibleSlots());

    [Theory]
    [InlineData(null, 1)]
    [InlineData(1L << 30, 3)]
    public void Shards_run_side_by_side_where_the_memory_allows(long? memory, int lanes)
    {
        var host = new CountingHost(new Meeting(lanes));
        var limits = new ReplayLimits { Memory = memory, Processors = 4, ConfiguredScratch = 1 << 30 };

        var verified = (Replay with { Hosts = [host], Limits = limits }).Verify(default);

        Assert.Equal((Keys, lanes), (verified.Keys, host.Meeting.Most));
    }

    [Fact(Explicit = true)]
    public async Task A_shard_that_outgrows_its_share_runs_again_alone()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 2);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        foreach (var number in Enumerable.Range(0, 40))
        {
            await rig.Cluster.RunAsync("SETRANGE", $"{{a}}{number}", 10 << 20, "x");
        }

        var moment = rig.Catalogue.Find(await archiver.AwaitSecondAsync());
        var host = new CountingHost(new Meeting(2));
        var limits = new ReplayLimits { Memory = 100 << 20, Processors = 2 };

        var verified = new MomentReplay(moment, Key: null, [host]) { Limits = limits }.Verify(default);

        Assert.Equal((40, 2, 3), (verified.Keys, host.Meeting.Most, host.Meeting.Runs));
    }

    static bool IsParked(string name) => name.Contains(".replayed/", StringComparison.Ordinal);

    static long Count(ReplayedMoment replayed) => replayed.Files.Sum(
        file => file.ReadKeys(reader => ReplayedMoment.CountKeys(reader, file.Slots), progress: null, default));

    public sealed class History : IAsyncLifetime
    {
        readonly Streams.EncryptionKey _key = new("a key"u8);
        ArchiveRig _rig = null!;

        /// <summary>All segments together.</summary>
        public long StreamBytes => _rig.Files.Store.List("_history.", default)
            .Where(file => file.Name.EndsWith(".segment", StringComparison.Ordinal)).Sum(file => file.Size);

        public async ValueTask InitializeAsync()
        {
            _rig = await ArchiveRig.StartAsync("redis 7.0", shards: 3);
            _rig.Files.Key = _key;
            var archiver = _rig.Start();
            await archiver.AwaitSecondAsync();
            await _rig.Cluster.FillAsync(Keys);
            await archiver.AwaitSecondAsync();
            await archiver.StopAsync();
        }

        public ValueTask DisposeAsync() => _rig.DisposeAsync();

        internal TestStore Copy()
        {
            var copy = new TestStore { Key = _key };
            foreach (var file in _rig.Files.Store.List("", default))
            {
                copy.Store.Put(file.Name, File.ReadAllBytes(Path.Combine(_rig.Files.Root, file.Name)), default);
            }

            return copy;
        }
    }

    /// <summary>Counts the servers that run at once. The first ones wait for each other.</summary>
    sealed class Meeting(int expected)
    {
        readonly Lock _lock = new();
        int _running;

        public int Most { get; private set; }

        public int Runs { get; private set; }

        public T Attend<T>(Func<T> run)
        {
            lock (_lock)
            {
                Most = Math.Max(Most, ++_running);
                Runs++;
            }

            SpinWait.SpinUntil(() => Most >= expected, TimeSpan.FromSeconds(30));
            try
            {
                return run();
            }
            finally
            {
                Interlocked.Decrement(ref _running);
            }
        }
    }

    sealed class CountingHost(Meeting meeting) : FolderHost
    {
        readonly ProcessHost _host = ArchiveRig.HostOf("redis 7.0");

        public Meeting Meeting => meeting;

        public override string Name => _host.Name;

        public override FolderHost ForLane(int lane) => new CountingHost(meeting);

        public override int Run(CancellationToken token) => meeting.Attend(() => _host.Run(token));

        protected override DirectoryInfo CreateFolder()
        {
            _host.CreateDirectory(default);
            return new DirectoryInfo(_host.Folder);
        }
    }

    sealed class RefusingStore(IStore store) : IStore
    {
        public string Location => store.Location;

        static TransferException Refusal => new(Failure.StoreRefused, "access denied");

        public IEnumerable<StoredFile> List(string prefix, CancellationToken token) => store.List(prefix, token);

        public long SizeOf(string name, CancellationToken token) => store.SizeOf(name, token);

        public Stream Read(StoredFile file, CancellationToken token) => store.Read(file, token);

        public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
            throw Refusal;

        public void Delete(string name, CancellationToken token) => throw Refusal;

        public void Dispose() => store.Dispose();
    }
}
