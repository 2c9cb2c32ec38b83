using Slotwise.Reconcilers.Balancing;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Balancing;

public sealed class SlotBalancerTests
{
    [Theory]
    [InlineData("5461 5462 5461 0 0", "1 1 1 1 1", "3277 3277 3277 3277 3276")]
    [InlineData("3277 3277 3277 3277 3276", "1 1 1 0 0", "5462 5461 5461 0 0")]
    [InlineData("16384", "1", "16384")]
    [InlineData("0 16384", "0 0", "0 16384")]
    public void Shards_that_stay_get_equal_shares(string slots, string stay, string targets) =>
        Assert.Equal(Numbers(targets), SlotBalancer.Targets(Shards(slots, stay), rebalance: true));

    [Theory]
    [InlineData("3277 3277 3277 3277 3276", "1 1 1 0 0", "5462 5461 5461 0 0")]
    [InlineData("10000 3000 0 3384", "1 1 1 0", "10000 3192 3192 0")]
    [InlineData("10000 3000 3000 384", "1 1 1 0", "10000 3192 3192 0")]
    [InlineData("8000 4000 4384", "1 1 1", "8000 4000 4384")]
    public void Slots_of_removed_shards_go_to_the_smallest_ones(string slots, string stay, string targets) =>
        Assert.Equal(Numbers(targets), SlotBalancer.Targets(Shards(slots, stay), rebalance: false));

    [Fact]
    public void Three_full_shards_fill_three_empty_ones_side_by_side()
    {
        var transfers = SlotBalancer.Plan(Shards("5461 5462 5461 0 0 0", "1 1 1 1 1 1"), rebalance: true);

        var large = transfers.Where(transfer => transfer.Slots.Count > 1).ToList();
        Assert.Equal([(0, 3), (1, 4), (2, 5)], large.Select(transfer => (transfer.From, transfer.To)));
    }

    [Fact]
    public void A_drained_shard_goes_to_all_survivors()
    {
        var transfers = SlotBalancer.Plan(Shards("4096 4096 4096 4096", "1 1 1 0"), rebalance: true);

        Assert.All(transfers, transfer => Assert.Equal(3, transfer.From));
        var received = transfers.Select(transfer => (transfer.To, transfer.Slots.Count));
        Assert.Equal([(0, 1366), (1, 1365), (2, 1365)], received);
    }

    [Theory]
    [InlineData("5461 5462 5461", "1 1 1", 2, true)]
    [InlineData("5461 5462 5461", "1 1 1", 0, true)]
    [InlineData("5400 5523 5461", "1 1 1", 2, true)]
    [InlineData("5300 5623 5461", "1 1 1", 2, false)]
    [InlineData("5400 5523 5461", "1 1 1", 0, false)]
    [InlineData("8192 8191 1", "1 1 0", 50, false)]
    [InlineData("8192 8192 0", "1 1 1", 50, false)]
    public void Small_differences_are_tolerated(string slots, string stay, int tolerance, bool isBalanced) =>
        Assert.Equal(isBalanced, SlotBalancer.IsBalanced(Shards(slots, stay), tolerance));

    static int[] Numbers(string text) => [.. text.Split(' ').Select(int.Parse)];

    /// <param name="slots">How many each shard owns.</param>
    /// <param name="stay">1 for a shard that stays, 0 for one to be emptied.</param>
    static List<ShardShare> Shards(string slots, string stay)
    {
        var first = 0;
        var shards = new List<ShardShare>();
        foreach (var (count, stays) in Numbers(slots).Zip(Numbers(stay)))
        {
            var owned = count == 0 ? SlotSet.Empty : SlotSet.FromRange(first, first + count - 1);
            shards.Add(new ShardShare(shards.Count, owned, Stays: stays == 1));
            first += count;
        }

        return shards;
    }
}
