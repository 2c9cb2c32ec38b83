using Slotwise.Data.Rdb;

namespace Slotwise.Data.Tests;

public sealed class ReaderProperties
{
    [Theory]
    [InlineData("redis 8.8", 80)]
    [InlineData("valkey 9", 14)]
    [InlineData("valkey 8.1", 10, Explicit = true)]
    public async Task Damage_ends_in_a_clear_error_and_in_little_memory(string server, int targetVersion)
    {
        using var store = new TestStore();
        await using var cluster = await LocalCluster.StartAsync(server);
        await Contents.FillAsync(cluster, seed: 3, hasFieldTtls: targetVersion > 10, keys: 30);
        var file = store.FilesOf(await store.BackUpAsync(cluster))[0];
        var good = file.Read(plain => new BinaryReader(plain).ReadBytes(1 << 20), null, default);
        var random = new Random(targetVersion);
        byte[][] claims = [[0x80, 0, 0xff, 0xff, 0xff], [0x81, 0xff, 0xff], [0xc3, 0x80, 0x7f], [0xf0, 0xff], [0xff]];

        for (var run = 0; run < 1500; run++)
        {
            var at = random.Next(9, good.Length - 9);
            byte[] bad = (run % 3) switch
            {
                0 => good[..at],
                1 => [.. good[..at], (byte)(good[at] ^ random.Next(1, 256)), .. good[(at + 1)..]],
                _ => [.. good[..at], .. claims[random.Next(claims.Length)], .. good[at..]],
            };
            var before = GC.GetAllocatedBytesForCurrentThread();

            Assert.Throws<TransferException>(() =>
                FileSurvey.Read(file, new RdbReader(new MemoryStream(bad)), new(new(targetVersion), 1 << 29, 0)));

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2 << 20);
        }
    }
}
