using System.Text;
using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Stores;
using Slotwise.Redis;
using static Slotwise.Data.Tests.History.Samples;

namespace Slotwise.Data.Tests.History;

public sealed class HistoryDecisionTests
{
    /// <param name="expected">The cuts as slots+arriving, or words of the flaw.</param>
    /// <param name="masters">The slots of A, B and C, as CLUSTER NODES has them.</param>
    [Theory]
    [InlineData("0-9+ 10-16383+", "0-9", "10-16383", "")]
    [InlineData("0-9+ 10-16383+9", "0-9 [9->-B]", "10-16383 [9-<-A]")]
    [InlineData("0-9+ 10-16383+9", "0-9 [9->-B]", "9-16383")]
    [InlineData("0-9+ 10-16383+9", "0-9", "10-16383 [9-<-A]")]
    [InlineData("0-8+ 9-16383+", "0-8 [9->-B]", "9-16383")]
    [InlineData("no master answered for 1 slot", "0-8", "10-16383 [9-<-A]")]
    [InlineData("two masters", "0-9", "9-16383")]
    [InlineData("uncertain", "0-9 [9->-B]", "10-16383")]
    [InlineData("uncertain", "0-9 [9->-C]", "10-16383")]
    [InlineData("uncertain", "0-9 [9->-B]", "10-16383 [9-<-A] [10->-C]", "[10-<-B]")]
    public void A_second_is_offered_only_if_its_cuts_have_every_key(string expected, params string[] masters)
    {
        var round = new SampleRound(1, [.. masters.Select(Master)]);

        var cuts = round.ListCuts().Select(cut => $"{cut.Slots}+{cut.Arriving}");

        Assert.Contains(expected, round.FindFlaw() ?? string.Join(' ', cuts));
    }

    [Theory]
    [InlineData("None", 1, 100, "redis 8.8.0", false)]
    [InlineData("Routine", 25, 100, "redis 8.8.0", false)]
    [InlineData("Routine", 1, 300, "redis 8.8.0", false)]
    [InlineData("Routine", 1, 100, "redis 7.0.15", false)]
    [InlineData("None", 25, 300, "redis 7.0.15", true)]
    [InlineData("Routine", 1, 600, "redis 8.8.0", true)]
    public void Bases_follow_age_size_and_upgrades(string need, int hours, long mebibytes, string server, bool isMoving)
    {
        var chain = new StreamChain("a", 0, mebibytes << 20) { Bases = [new("", 0, "", "a", 0, 0, 0, server)] };

        Assert.Equal(need, $"{BaseNeeds.Of(Master("0-16383", 0), chain, hours * 3600, isMoving, new())}");
    }

    [Fact]
    public void A_base_of_an_abandoned_branch_or_from_before_a_hole_is_not_used()
    {
        var early = new ShardBase("", 0, "", "a", Offset: 10, 0, 0, "");
        var late = early with { Offset = 60 };
        var chain = new StreamChain("a", 0, 100) { Bases = [early, late] };

        Assert.Equal([early], chain.Branch("b", 50).WithBase(late, divergence: null).Bases);
        Assert.Empty(chain.SkipTo(200).WithBase(late, divergence: null).Bases);
    }

    [Fact]
    public void On_Redis_7_0_a_slot_that_leaves_spoils_only_the_seconds_after_its_return()
    {
        var first = new ShardBase("", 0, "", "", 0, 0, 0, "");
        var chains = new ChainLedger([new StreamChain("", 0, 0) { Bases = [first], Slots = SlotSet.Full }]);
        var ledger = new SecondLedger(new("shop", "run", 0, new(0, "run"), KeyCheck: null), chains, _ => null);

        ledger.Add(new SampleRound(1, [Master("0-16383", 0)]));
        chains.Change(chain => chain.WithSlots(SlotSet.Of(0), mayDropKeys: true, at: 1));
        ledger.Add(new SampleRound(2, [Master("0-16383", 0)]));

        Assert.False(ledger.Settle());
        Assert.Equal(1, Assert.Single(ledger.TakeMetadata().Seconds).Second);
    }

    [Theory]
    [InlineData(false, "RESTORE-ASKING {b}1 0 value", "incr {b}1")]
    [InlineData(false, "MULTI", "SET a b", "EXEC", "SET b 1", "RENAME {a}1 {a}2")]
    [InlineData(true, "multi", "INCR a", "INCR {b}2", "exec")]
    [InlineData(true, "RENAME {b}1 {b}2")]
    [InlineData(true, "UNKNOWN.COMMAND 2 {b}1 {b}2")]
    public void Writes_that_may_join_keys_of_a_slot_are_found(bool isJoint, params string[] commands)
    {
        var texts =
            from command in commands
            let words = command.Split(' ')
            select $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}";
        using var stream = new MemoryStream(Encoding.ASCII.GetBytes(string.Concat(texts)));
        var slots = SlotSet.Of(SlotHash.Of("b"));
        var joint = new MultiKeyWrites();
        joint.BeginAt(100);
        var scanner = new StreamScanner(new(stream.Read, 512), 100, joint, _ => { });
        Array.ForEach(commands, _ => scanner.ReadCommand());

        Assert.Equal(!isJoint, joint.HasNone(slots, 100, scanner.Offset));
        Assert.True(joint.HasNone(slots, scanner.Offset, 999));
        Assert.False(joint.HasNone(slots, 99, 100));
        for (var count = 0; count <= MultiKeyWrites.Capacity; count++)
        {
            joint.Add(999, slot: 0);
        }

        Assert.False(joint.HasNone(slots, scanner.Offset, 999));
    }

    [Fact]
    public void A_base_that_always_fails_forks_a_few_times_an_hour()
    {
        var pace = new ForkBackoff();
        var forks = 0;
        for (var second = 0; second < HistoryRetention.Day; second += 5)
        {
            if (pace.Allows(default, HistoryTime.Of(second)))
            {
                pace.Record(default, HistoryTime.Of(second));
                forks++;
            }
        }

        Assert.InRange(forks, 24, 5 * 24);
    }

    [Fact]
    public void A_recreated_cluster_continues_its_name_and_a_rival_has_to_be_named()
    {
        var old = HistoryOf(100, 200, keys: 5);
        var recreated = HistoryOf(300, 400, keys: 1);
        var rival = HistoryOf(150, 400, keys: 5);
        var time = HistoryTime.Of(160);

        Assert.Equal(old, new MomentChoice([old, recreated], recreated.Owner, null).ChooseAt(time, time).History);
        Assert.Equal(recreated.Owner, Choose(old, recreated).Point.Owner);
        Assert.Contains($"{old.Id} at", Choose(old, recreated).Skipped.WithMoreKeys);
        Assert.Equal(old, new MomentChoice([old, rival], old.Owner, null).ChooseAt(time, time).History);
        Assert.Contains(rival.Id, Refuse(old, rival));
        Assert.Contains("has no keys", Refuse(old, recreated with { NewestKeys = 0 }));
        Assert.Contains("other/orders", Refuse(old, recreated with { Namespace = "other" }));

        static RestoreChoice Choose(params ClusterHistory[] all) =>
            RestoreChoice.Choose(new() { AcceptsSeconds = true }, new("store", [], all));

        static string Refuse(params ClusterHistory[] all) =>
            Assert.Throws<TransferException>(() => Choose(all)).Message;
    }

    [Fact]
    public void Backups_are_listed_without_going_through_a_long_history()
    {
        var backup = new BackupId(TestStore.Owner, DateTimeOffset.UnixEpoch, IsPinned: false);
        using var store = new NamesOnly(
            [.. Enumerable.Repeat("_history.orders/segment", 100_000), $"{backup}/{Manifest.FileName}"]);

        Assert.Equal(backup, Assert.Single(new BackupCatalogue(store, default).ListFolders("")).Key);
        Assert.InRange(store.Listed, 1, 4000);
    }

    static ClusterHistory HistoryOf(long from, long to, long keys)
    {
        var owner = TestStore.Owner with { CreatedAt = from };
        var range = new HistoryRange(HistoryTime.Of(from), HistoryTime.Of(to));
        var outline = HistorySummary.Empty with { Ranges = [range], ArchivedUntil = range.To };
        return new ClusterHistory(HistoryNames.IdOf(owner), "shop", owner, false, outline)
        {
            NewestKeys = keys,
            Spans = [new(from, to, from)],
        };
    }

    sealed class NamesOnly(List<string> names) : IStore
    {
        public int Listed { get; private set; }

        public string Location => "names";

        public bool ListsByName => true;

        public IEnumerable<StoredFile> List(string prefix, CancellationToken token) =>
            from name in names
            where name.StartsWith(prefix, StringComparison.Ordinal)
            select new StoredFile(name, ++Listed);

        public long SizeOf(string name, CancellationToken token) => throw new NotSupportedException();

        public Stream Read(StoredFile file, CancellationToken token) => throw new NotSupportedException();

        public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
            throw new NotSupportedException();

        public void Delete(string name, CancellationToken token) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
