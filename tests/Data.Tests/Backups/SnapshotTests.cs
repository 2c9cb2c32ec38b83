using Slotwise.Data.Backups;
using Slotwise.Data.Servers;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Data.Tests;

public sealed class SnapshotTests
{
    [Theory]
    [InlineData("redis 8.8", 1)]
    [InlineData("redis 8.8", 500)]
    [InlineData("valkey 9", 500)]
    public async Task A_slow_reader_gets_the_whole_snapshot_over_TLS(string version, int keys)
    {
        using TestAuthority authority = new(DateTimeOffset.UtcNow);
        var (port, file, token) = (FreePort.Find(), Path.GetTempFileName(), TestContext.Current.CancellationToken);
        var (certificate, key) = authority.Issue(["orders"]);
        await File.WriteAllTextAsync(file, $"{certificate}\n{key}");
        await using var source = await LocalCluster.StartSingleAsync(
            version, 0, "--tls-port", $"{port}", "--tls-cert-file", file, "--tls-key-file", file,
            "--tls-auth-clients", "no", "--repl-diskless-sync-delay", "0");
        File.Delete(file);
        await source.FillAsync(keys);
        var endpoint = new RedisEndpoint("127.0.0.1", port) { Tls = new(authority.Root) { ServerName = "orders" } };
        await using var server =
            await Server.ConnectAsync(new("orders", endpoint, null, null), SystemPlatform.Instance, token);
        using var snapshot = await Snapshot.PrepareAsync(server, token);

        // The server sends the snapshot and ends the session meanwhile.
        snapshot.Request();
        await Task.Delay(2000);
        snapshot.AwaitFork();
        var bytes = snapshot.Read().SelectMany(piece => piece.ToArray()).ToArray();

        // An RDB file ends with 0xFF and a checksum.
        Assert.Equal(0xFF, bytes[^9]);
    }
}
