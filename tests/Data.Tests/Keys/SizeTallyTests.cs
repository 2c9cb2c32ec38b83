using System.Text;
using Slotwise.Data.Keys;

namespace Slotwise.Data.Tests.Keys;

public sealed class SizeTallyTests
{
    readonly SizeTally _tally = new();

    [Theory]
    [InlineData("app:user:#", "app:user:")]
    [InlineData("user-session/#/cart", "user-session/")]
    [InlineData("user#", "user")]
    [InlineData("abc#", null)]
    [InlineData("#:cart", null)]
    public void Keys_are_summed_under_their_longest_common_prefix(string pattern, string? prefix)
    {
        for (var key = 0; key < 1000; key++)
        {
            _tally.Add(Encoding.UTF8.GetBytes(pattern.Replace("#", $"{key}")), bytes: 10, expires: key % 4 == 0);
        }

        var found = _tally.FindPrefixes().Select(one =>
            $"{Encoding.UTF8.GetString(one.Prefix)} {one.Sum.Keys} {one.Sum.Bytes} {one.Sum.WithoutTtl}");
        Assert.Equal(prefix is null ? null : $"{prefix} 1000 10000 750", found.SingleOrDefault());
    }

    [Fact]
    public void Keys_without_a_common_prefix_take_bounded_memory_and_hide_no_late_prefix()
    {
        var (random, late) = (new Random(1), 0L);
        for (var key = 0; key < 300_000; key++)
        {
            var (isLate, bytes) = (key > 200_000 && random.Next(10) == 0, random.Next(50, 500));
            late += isLate ? bytes : 0;
            _tally.Add(Encoding.UTF8.GetBytes(isLate ? $"late:{key}" : $"{random.Next()}:a:b:c"), bytes, false);
            Assert.True(_tally.TableSize < 50_000);
        }

        Assert.InRange(Assert.Single(_tally.FindPrefixes()).Sum.Bytes, late - (_tally.Total.Bytes / 2000), late);
        Assert.Equal(Enumerable.Repeat(499L, 10), _tally.Largest.Select(key => key.Bytes));
    }

    [Fact]
    public void A_sample_is_within_its_margin_in_most_cases()
    {
        var random = new Random(1);
        var sizes = Enumerable.Range(0, 100_000).Select(_ => 50 << random.Next(8)).ToList();
        var truth = sizes.Take(20_000).Sum();
        var right = Enumerable.Range(0, 200).Count(_ =>
        {
            var (sample, all) = (new SizeTally(), new SizeTally());
            foreach (var key in Enumerable.Range(0, 1000).Select(_ => random.Next(sizes.Count)))
            {
                sample.Add(key < 20_000 ? "a:"u8 : "b:"u8, sizes[key], false);
            }

            all.Add(sample, weight: 100);
            return all.FindPrefixes()[1].Sum is var sum && Math.Abs(sum.Bytes - truth) <= sum.Margin;
        });

        Assert.InRange(right, 184, 198);
    }
}
