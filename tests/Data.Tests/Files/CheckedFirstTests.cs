using System.Text;

namespace Slotwise.Data.Tests.Files;

/// <summary>The check of an import neither lets a bad value through, nor refuses keys that fit.</summary>
public sealed class CheckedFirstTests : IDisposable
{
    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_stream_that_the_servers_refuse_leaves_no_other_key_behind()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");

        // It has a length of 5, and no entry.
        byte[] stream = [15, 1, .. "s"u8, 0, 5, 0, 0, 0];
        var file = _store.Add(TestStore.Rdb([0, 1, .. "k"u8, 1, .. "v"u8, .. stream]));

        await TestStore.FailsAsync(
            Failure.UnsupportedData,
            "refuses a key (namely \"s\")",
            new Import(cluster.ListAsync).RunAsync([file], default));
        Assert.Equal(0, await cluster.CountAsync());
    }

    [Fact]
    public async Task Keys_that_two_dumps_share_need_their_memory_once()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 0, "--maxmemory", "6mb");
        RdbFile[] files = [Dump("a"), Dump("a")];

        var result = await new Import(cluster.ListAsync).RunAsync(files, default);

        Assert.Equal((300, 300), (result.Written, await cluster.CountAsync()));
        await cluster.FlushAsync();
        await TestStore.FailsAsync(
            Failure.DoesNotFit,
            "has room for",
            new Import(cluster.ListAsync).RunAsync([Dump("a"), Dump("b")], default));
    }

    /// <summary>300 values of 8 KiB.</summary>
    RdbFile Dump(string start) => _store.Add(TestStore.Rdb(
    [
        .. Enumerable.Range(100, 300).SelectMany(number =>
            (byte[])[0, 4, .. Encoding.ASCII.GetBytes($"{start}{number}"), 0x60, 0, .. new byte[8 << 10]]),
    ]));
}
