using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Sampling;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>What the time latest brings while no second is whole.</summary>
public sealed class MixedMomentTests
{
    const string Run = "0000000a";

    static readonly string[] Whole = ["0-9", "10-19", "20-16383"];

    readonly ChainLedger _chains = new(
        "012".Select(id => new StreamChain($"{id}", 0, 0) { Bases = [new("", 0, "", $"{id}", 0, 0, 0, "")] }));

    HistoryIndex _index = new("shop", Run, 0, new(0, Run), KeyCheck: null);

    [Fact]
    public async Task A_shard_that_is_down_costs_no_write_of_the_others_even_under_a_new_archiver()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0", shards: 3);
        await using var target = await LocalCluster.StartAsync("redis 7.0", shards: 1);
        await rig.Cluster.RunAsync("SET", "a", 1);
        await rig.Cluster.RunAsync("SET", "b", 1);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();

        await rig.Cluster.Nodes[2].Server.KillAsync();
        await rig.Cluster.RunOnAsync(1, "SET", "c", 1);
        var first = await AwaitMixAsync(archiver);
        await archiver.KillAsync();
        await rig.Cluster.RunOnAsync(0, "DEL", "b");
        archiver = rig.Start();
        var last = await AwaitMixAsync(archiver);

        var source = rig.Source with { Id = "latest", WantsNewestSecond = true };
        var result = await new Restore(new Import(target.ListAsync), source).RunAsync(default);
        Assert.Matches(@"slots 1092\d-16383 may lack writes after", Assert.Single(result!.Warnings));
        Assert.Equal(2, (await target.InfoAsync(0)).KeyCount);
        Assert.Equal(["a", "c"], rig.ReadKeys(time: null));
        Assert.Equal(["a", "b", "c"], rig.ReadKeys(rig.Catalogue.FindById(first.Id)));
        Assert.Equal(rig.Outline.ArchivedUntil, last.OldestAt);

        // A flush during the outage can be undone too.
        await rig.Cluster.RunOnAsync(1, "FLUSHALL");
        await AwaitMixAsync(archiver);
        Assert.Contains("have lost all keys", Refuse(time: null));
        var id = Refuse(last.At).Split(' ').Single(HistoryCatalogue.IsMomentId);
        Assert.Contains("c", rig.ReadKeys(rig.Catalogue.FindById(id)));

        string Refuse(DateTimeOffset? time) => Assert.Throws<TransferException>(() => rig.ReadKeys(time)).Message;
    }

    /// <param name="masters">The slots of A, B and C, as CLUSTER NODES has them.</param>
    [Theory]
    [InlineData("20-16383", "0-9", "10-19")]
    [InlineData("20-16383", "0-4", "5-19")]
    [InlineData("9,20-16383", "0-9 [9->-C]", "10-19")]
    [InlineData("20-16383", "0-9", "10-19 [20-<-C]")]
    [InlineData("9,20-16383", "0-9 [9->-B]", "10-19 [9-<-A]")]
    [InlineData("9", "0-9", "9-19", "20-16383")]
    public void Only_slots_whose_keys_are_certain_go_on(string older, params string[] masters)
    {
        Archive(1, Whole);

        var mixed = Archive(10, masters)!;

        Assert.Equal(older, mixed.Describe(TestStore.Owner).OlderSlots);
        Assert.Equal(SlotSet.Full, mixed.Parts.SelectMany(part => part.Shard.Cut.AllSlots()).Order());
        Assert.Null(Archive(11, Whole));
    }

    [Fact]
    public void A_shard_without_a_base_holds_no_other_back()
    {
        Archive(1, Whole);
        _chains.Change(chain => chain.Stream == "1" ? chain with { Bases = [] } : chain);

        Assert.Null(Archive(3, Whole));
        Assert.Equal("10-19", Archive(4, Whole)!.Describe(TestStore.Owner).OlderSlots);
        Assert.Equal(999, Archive(1000, Whole)!.Mean);
    }

    [Fact]
    public void Slots_from_before_and_after_a_restore_are_never_mixed()
    {
        Archive(1, Whole, sawRestore: true);
        Assert.Null(Archive(10, Whole[..2]));

        Archive(11, Whole);
        Assert.NotNull(Archive(20, Whole[..2]));
    }

    static async Task<MixedRestorePoint> AwaitMixAsync(RunningArchiver archiver)
    {
        var now = DateTimeOffset.UtcNow.AddSeconds(2);
        await ArchiveRig.UntilAsync(() => archiver.Report.History.Mixed?.At > now);
        return archiver.Report.History.Mixed!;
    }

    /// <summary>Each call is another archiver, which knows only what is stored.</summary>
    MixedMoment? Archive(long second, string[] masters, bool sawRestore = false)
    {
        var ledger = new SecondLedger(_index, _chains, _ => null);
        var samples = masters.Select((slots, id) => Samples.Master(slots, id) with { Stream = $"{id}" });
        ledger.Add(new SampleRound(second, [.. samples]));
        if (sawRestore)
        {
            ledger.RecordRestore(second);
        }

        ledger.Settle();
        _index = _index.With(new(second, Run), ledger.TakeMetadata());
        return _index.FindMixed();
    }
}
