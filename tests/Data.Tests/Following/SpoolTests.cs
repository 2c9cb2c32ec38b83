using Slotwise.Data.Sources;

namespace Slotwise.Data.Tests.Following;

public sealed class SpoolTests
{
    [Fact]
    public async Task A_reader_that_goes_back_gets_the_bytes_that_were_written_however_often_the_ring_turns()
    {
        const int Capacity = 1000;
        var (random, all, buffer) = (new Random(1), new byte[100 * Capacity], new byte[300]);
        random.NextBytes(all);
        using var spool = new Spool(Capacity);
        var writing = Workers.Start(() => all.Chunk(77).ToList().ForEach(piece => spool.Write(piece)));
        await LocalCluster.UntilAsync(() => Task.FromResult(spool.IsFull));

        for (var at = 0; at < all.Length;)
        {
            var count = spool.Read(buffer.AsSpan(0, random.Next(1, buffer.Length)), () => all.Length);
            Assert.Equal(all[at..(at += count)], buffer[..count]);
            var back = Math.Max(0, at - random.Next(2 * Capacity));
            at = random.Next(20) == 0 && spool.TrySeek(back) ? back : at;
        }

        await writing;
        Assert.Equal((false, true), (spool.TrySeek(all.Length - Capacity - 1), spool.TrySeek(all.Length - Capacity)));
    }
}
