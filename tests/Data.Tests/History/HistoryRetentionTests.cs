using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Sampling;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>Days of history without servers: one base a day, and one segment for every six hours.</summary>
public sealed class HistoryRetentionTests : IDisposable
{
    const long Day = HistoryRetention.Day;
    const long Step = Day / 4;
    const string Run = "0000000a";

    static readonly BackupOwner Owner = TestStore.Owner;
    static readonly ArchiveLimits Unpaced = new() { SweepPause = TimeSpan.Zero };

    readonly long _start = DateTimeOffset.UtcNow.ToUnixTimeSeconds() / Day * Day - (6 * Day);
    readonly TestStore _files = new();
    readonly ClusterSampler _sampler = new(_ => throw new NotSupportedException(), SystemPlatform.Instance, default);
    ArchiveOrders _orders = new() { Days = 2 };

    ArchiveContext Context =>
        new(_files.Store, "shop", Owner, Key: null, () => _orders, SystemPlatform.Instance, Unpaced, _sampler, new());

    public void Dispose()
    {
        _files.Dispose();
        _sampler.Dispose();
    }

    [Fact]
    public void Files_go_one_sweep_after_their_seconds_and_a_held_second_stays_until_it_is_released()
    {
        var held = new HeldSecond(_start + Day + Step, Run, Keys: 1000);
        var (sweep, keeper, _) = Begin(Fill() with { Held = [held] });

        sweep.Sweep();
        Assert.Equal([0, 1, 2, 3, 4, 5], ListBases());
        sweep.Sweep();
        Assert.Equal([1, 3, 4, 5], ListBases());
        Assert.Equal(
            [(held.Second, held.Second), (_start + (4 * Day), _start + (6 * Day))],
            keeper.Index.ListRanges().Select(range => (range.From, range.To)));
        foreach (var span in keeper.Index.Spans)
        {
            var day = (int)((span.From - _start - 1) / Day);
            Assert.NotEmpty(
                new HistoryFiles(_files.Store, Owner, default).ListRequiredSegments([BaseOf(day)], new(span.To, Run)));
        }

        _orders = _orders with { Released = [held.IdIn(Owner)] };
        sweep.Sweep();
        Assert.Equal([1, 3, 4, 5], ListBases());
        sweep.Sweep();
        Assert.Equal([3, 4, 5], ListBases());
    }

    [Fact]
    public void The_oldest_second_moves_in_whole_hours()
    {
        var end = _start + (3 * Day) + 1800;
        var index = new HistoryIndex("shop", Run, end, new(end, Run), null) { Spans = [new(_start, end, _start)] };

        Assert.Equal(_start + Day, HistoryRetention.Apply(index, Owner, _orders).Spans[0].From);
    }

    [Fact]
    public void Endless_gaps_cost_no_promised_second_and_little_memory()
    {
        _orders = new() { Days = 1 };
        var end = _start + (3 * Day);
        var single = Enumerable.Range(0, 100_000).Select(n => end - (2 * n)).ToList();
        var held = new HeldSecond(single[^1], Run, Keys: 1);
        var index = new HistoryIndex("shop", Run, end, new(end, Run), KeyCheck: null)
        {
            Spans = [.. single.Select(second => new RestorableSpan(second, second, (second / Day * Day) - Step))],
            Held = [held],
        };

        // Another archiver still lists what this one has packed.
        var keeper = new IndexWriter(Context, HistoryRetention.Apply(index, Owner, _orders).Merge(index));
        keeper.MergeRuns([], default);

        var kept = keeper.Index;
        Assert.Equal(HistoryRetention.MaxSpans, kept.Spans.Count);
        Assert.Equal(
            single.Take(HistoryRetention.Day + 1).Append(held.Second).Order(),
            kept.Spans.Concat(kept.Packed.SelectMany(hour => hour.ToSpans())).Select(span => span.From).Order());
        Assert.True(HistoryRetention.Needs(kept, _start + Day - Step));
        Assert.Contains(kept.Outline(Owner).Gaps, gap => gap.Cause.Contains("too many to list"));

        var packed = single[70_000];
        var catalogue = new HistoryCatalogue(_files.Store, default);
        Assert.EndsWith($"{HistoryTime.Format(packed)} or {HistoryTime.Format(packed + 2)}", Refuse(packed + 1));
        Assert.StartsWith("the segment with", Refuse(packed));

        string Refuse(long second) =>
            Assert.Throws<TransferException>(() => catalogue.Find(HistoryTime.Of(second))).Message;
    }

    [Fact]
    public void An_index_outlasts_the_coming_of_the_next_and_a_failed_one_leaves_nothing()
    {
        var keeper = new IndexWriter(Context, Fill());
        Directory.CreateDirectory(Path.Combine(_files.Root, HistoryNames.OfIndex(Owner, Run, 4)));
        keeper.MergeRuns([], default);
        keeper.MergeRuns([], default);
        keeper.MergeRuns([], default);

        Assert.Throws<TransferException>(() => keeper.MergeRuns([], default));

        var indexes = _files.Store.List(HistoryNames.Indexes, default).Select(HistoryNames.ParseIndex);
        Assert.Equal([2, 3], indexes.Select(index => index?.Number ?? 0).Order());
    }

    [Fact]
    public void What_another_archiver_may_need_stays()
    {
        var index = Fill();
        var (sweep, _, _) = Begin(index);
        var name = HistoryNames.OfIndex(Owner, "0000000b", 1);
        _files.Store.Put(name, new byte[9], default);
        Assert.Contains(name, Assert.Throws<TransferException>(sweep.Sweep).Message);

        var other = HistoryRetention.Apply(index, Owner, _orders) with
        {
            Run = "0000000b",
            At = Context.Second,
            Chains = [ChainOf(2)],
        };
        _files.Store.Put(name, HistoryDocument.Serialize(other, HistoryFormatJson.Default.HistoryIndex), default);
        sweep.Sweep();
        sweep.Sweep();

        Assert.Equal([2, 3, 4, 5], ListBases());
    }

    [Fact]
    public void A_base_that_somebody_has_deleted_is_taken_again()
    {
        var (sweep, _, chains) = Begin(Fill());
        _files.Store.Delete(BaseOf(5).File, default);

        sweep.Sweep();

        Assert.Empty(chains.All[0].Bases);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(-400)]
    public void Neither_an_outage_nor_a_wrong_clock_uses_the_days_up(int daysLater)
    {
        var now = _start + (daysLater * Day);
        var index = new HistoryIndex("shop", Run, now, new(now, Run), KeyCheck: null)
        {
            Spans = [new(_start, _start + Day, _start), new(now - 10, now, now - 10)],
        };

        Assert.True(HistoryRetention.Apply(index, Owner, _orders).IsRestorable(_start));
    }

    [Fact]
    public void After_the_servers_clocks_went_back_the_history_stays_and_goes_on_from_new_bases()
    {
        var future = _start + (400 * Day);
        new IndexWriter(Context, Fill() with { At = future, Last = new(future, Run) }).MergeRuns([], default);

        var index = IndexWriter.Open(Context, default).Index;

        Assert.Empty(index.Chains);
        Assert.True(index.Last.Stamp < future && index.IsRestorable(_start + (5 * Day)));
        Assert.Single(_files.Store.List(HistoryNames.Indexes, default));
    }

    [Fact]
    public void The_seconds_before_the_largest_and_the_last_loss_are_held()
    {
        (long Second, long Keys)[] counts =
            [(1, 900), (2, 0), (100, 50), (101, 0), (200, 300), (201, 100), (202, 0), (203, 0)];
        var seconds = counts.Select(one => new ArchivedSecond(
            one.Second, Run, [new(new("a", 0, SlotSet.Full, SlotSet.Empty, one.Keys, ""), BaseOf(0), [])]));

        Assert.Equal([1, 200], HistoryRetention.HoldBeforeLosses([], null, seconds).Select(held => held.Second));
    }

    ShardBase BaseOf(int day)
    {
        var since = _start + (day * Day);
        return new ShardBase(HistoryNames.OfBase(Owner, since, Run, day, false), 1, "", "a", day, since, since, "");
    }

    StreamChain ChainOf(int day) => new("a", 0, 9) { Bases = [BaseOf(day)] };

    List<int> ListBases() =>
        [.. Enumerable.Range(0, 6).Where(day => File.Exists(Path.Combine(_files.Root, BaseOf(day).File)))];

    HistoryIndex Fill()
    {
        var end = _start + (6 * Day);
        for (var stamp = _start; stamp < end; stamp += Step)
        {
            var name = HistoryNames.OfSegment(Owner, new(stamp + Step, Run), new(stamp, Run));
            _files.Store.Put(name, new byte[1], default);
        }

        var bases = Enumerable.Range(0, 6).Select(BaseOf).ToList();
        bases.ForEach(one => _files.Store.Put(one.File, new byte[1], default));
        return new HistoryIndex("shop", Run, end, new(end, Run), KeyCheck: null)
        {
            Spans = [.. bases.Select(one => new RestorableSpan(one.Since + 1, one.Since + Day, one.Since))],
            Chains = [ChainOf(5)],
        };
    }

    (HistorySweep, IndexWriter, ChainLedger) Begin(HistoryIndex index)
    {
        var keeper = new IndexWriter(Context, index);
        var chains = new ChainLedger(index.Chains);
        return (new HistorySweep(Context, keeper, chains, default), keeper, chains);
    }
}
