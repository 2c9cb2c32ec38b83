using Slotwise.Redis.SlotMoves;

namespace Slotwise.Redis.Tests.SlotMoves;

[Trait("Needs", "Linux")]
public sealed class JobSizerTests
{
    readonly JobSizer _size = new();

    [Theory]
    [InlineData(new long[] { 0, 0, 0 }, 3)]
    [InlineData(new long[] { 10, 10, 0 }, 3)]
    [InlineData(new long[] { 5_000_000, 1 }, 1)]
    [InlineData(new long[] { 1, 1, 5_000_000 }, 2)]
    [InlineData(new long[] { 30_000, 31_000, 30_000, 30_000 }, 2)]
    public void Jobs_are_few_and_equal_and_have_a_slot(long[] keys, int expected) =>
        Assert.Equal(expected, _size.TakeNext(SlotSet.Full.Take(keys.Length), keys, TimeSpan.Zero).Count);

    [Theory]
    [InlineData(250, 0, 100)]
    [InlineData(500, 0, 50)]
    [InlineData(200, 0, 125)]
    [InlineData(0, 0, 200)]
    [InlineData(60_000, 0, 8)]
    [InlineData(500, 10, 90)]
    [InlineData(500, 100, 150)]
    [InlineData(1000, 1200, 1200)]
    public void The_next_job_follows_from_the_pause_and_the_fork(int pause, int fork, int thousandKeys)
    {
        _size.Adjust(Next(), TimeSpan.FromMilliseconds(pause));

        Assert.Equal(thousandKeys, Next(fork: fork).Count);
    }

    [Fact]
    public void Neither_a_small_rest_nor_the_job_of_somebody_else_shrinks_the_next()
    {
        _size.Adjust(Next(slots: 1), TimeSpan.FromMilliseconds(20));
        _size.Adjust(Next().Complement(), TimeSpan.FromSeconds(1));

        Assert.Equal(100, Next().Count);
    }

    SlotSet Next(int slots = 12_000, int fork = 0) =>
        _size.TakeNext(SlotSet.Full.Take(slots), [.. Enumerable.Repeat(1000L, slots)], TimeSpan.FromMilliseconds(fork));
}
