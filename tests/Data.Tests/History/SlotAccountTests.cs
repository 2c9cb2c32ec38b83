using Slotwise.Data.History.Format;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

public sealed class SlotAccountTests
{
    static readonly SlotAccount Before =
        new(new("master", Slots: 100, Infos: 50), At: 0, Epoch: 1, SlotSet.FromRange(0, 9), [new("a", SlotSet.Of(9))])
        {
            Replicas = [new("replica", Slots: 7, Infos: 50)],
        };

    [Theory]
    [InlineData("None", 100, "0-9", "9")]
    [InlineData("None", 100, "0-8", "9")]
    [InlineData("Unexplained", 101, "0-9", "9")]
    [InlineData("Unexplained", 101, "1-9", "9")]
    [InlineData("Moves", 104, "0-7", "7")]
    [InlineData("Unexplained", 105, "0-7", "7")]
    [InlineData("Unexplained", 119, "0-19", "9")]
    [InlineData("Moves", 120, "0-19", "9")]
    [InlineData("Moves", 120, "0-19", "9", "master", 600)]
    [InlineData("Unexplained", 121, "0-19", "9")]
    [InlineData("None", 7, "0-9", "", "replica", 600)]
    [InlineData("Moves", 8, "0-9", "9", "replica")]
    [InlineData("Unexplained", 8, "0-9", "", "replica")]
    [InlineData("None", 0, "0-9", "", "new")]
    [InlineData("Unexplained", 1, "0-9", "", "new")]
    [InlineData("Unexplained", 0, "0-9", "", "new", 600)]
    public void Moves_have_to_explain_every_command(
        string activity, long commands, string owned, string open, string process = "master", long later = 1)
    {
        var now = new SlotAccount(
            new(process, commands, Infos: 51), later, Epoch: 1, SlotSet.Parse(owned), [new("a", SlotSet.Parse(open))]);

        Assert.Equal(activity, $"{now.CompareWith(Before, ["a"])}");
    }

    [Fact]
    public void A_redirected_move_explains_a_command_and_a_source_that_raises_its_epoch_does_not()
    {
        var redirected = Before with { Count = new("master", 101, 51), Open = [new("b", SlotSet.Of(9))] };
        var fewer = Before with { Count = new("master", 102, 51), Owned = SlotSet.FromRange(1, 9) };

        Assert.Equal(SlotActivity.Moves, redirected.CompareWith(Before, ["a"]));
        Assert.Equal(SlotActivity.Moves, fewer.CompareWith(Before, ["a"]));
        Assert.Equal(SlotActivity.Unexplained, (fewer with { Epoch = 2 }).CompareWith(Before, ["a"]));
    }

    [Fact]
    public void Only_the_failover_of_its_peer_explains_that_a_slot_was_opened_again()
    {
        var finished = Before with { Count = new("master", 102, 51), Owned = SlotSet.FromRange(0, 8), Open = [] };

        Assert.Equal(SlotActivity.Moves, finished.CompareWith(Before, ["b"]));
        Assert.Equal(SlotActivity.Unexplained, finished.CompareWith(Before, ["a"]));
    }

    [Fact]
    public void The_last_commands_of_a_former_master_show_when_it_leads_again()
    {
        var former = new CommandCount("master", 101, 51);
        var between = (Before with { Count = Before.Replicas[0] }).WithReplicas([former], Before);

        Assert.Equal(SlotActivity.None, between.CompareWith(Before, []));
        Assert.Equal(SlotActivity.Unexplained, (Before with { Count = former, Open = [] }).CompareWith(between, []));
    }

    [Fact]
    public void The_failover_of_a_target_makes_no_arriving_slot_stale()
    {
        var importing = new StreamChain("old", 0, 0) { Slots = SlotSet.FromRange(0, 19), SlotAccount = Before };

        Assert.Empty(importing.Branch("new", 0).WithSlots(Before.Owned, mayDropKeys: true, at: 1).Stale);
    }

    [Fact]
    public void A_base_ends_the_doubt_on_the_slots_that_stay_while_others_keep_leaving()
    {
        var made = new ShardBase("", 0, "", "", 0, 0, 0, "");
        var copying = new StreamChain("", 0, 0) { Slots = Before.Owned, Stale = SlotSet.Full, Bases = [made] };

        var chain =
            copying.WithSlots(SlotSet.FromRange(0, 8), mayDropKeys: true, at: 1).WithBase(made, divergence: null);

        Assert.Equal((SlotSet.Of(9), 1), (chain.Stale, chain.Bases.Count));
    }

    [Theory]
    [InlineData("None", 51, "usec=90")]
    [InlineData("Reset", 51, "usec=91")]
    [InlineData("Reset", 1, "usec=90")]
    public void A_second_reset_shows_although_the_count_stays_0(string activity, long infos, string reset)
    {
        var before = Before with { Count = new("master", 0, 50, "usec=90") };

        Assert.Equal(activity, $"{(before with { Count = new("master", 0, infos, reset) }).CompareWith(before, [])}");
    }

    [Fact]
    public void A_replica_that_misses_a_sample_keeps_its_count_and_replaced_ones_are_forgotten()
    {
        var later = Enumerable.Range(0, 100)
            .Aggregate(Before, (last, n) => last.WithReplicas([new($"{n}", 0, 0)], last));

        Assert.Equal(Before.Replicas, Before.WithReplicas([], Before).Replicas);
        Assert.Equal(["99", "98", "97"], later.Replicas.Select(one => one.Process));
    }
}
