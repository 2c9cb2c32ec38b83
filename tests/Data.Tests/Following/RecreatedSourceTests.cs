using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.Following;

/// <summary>Which RedisCluster at the address of a former primary is closed.</summary>
[Trait("Needs", "Root")]
public sealed class RecreatedSourceTests
{
    const int Token = WriteBar.FirstToken + 7;

    [Theory(Explicit = true)]
    [InlineData("23456", "anybody", true)]
    [InlineData("23457", "anybody", false)]
    [InlineData("23456", "slotwise-follower", false)]
    public async Task Only_a_namesake_that_is_no_successor_is_closed(string busPort, string user, bool isClosed)
    {
        var file = $"{Directory.CreateDirectory("/run/slotwise").FullName}/{Guid.NewGuid()}.conf";
        await File.WriteAllTextAsync(file, $"user {user} off\n");
        await using var source = await RedisServer.StartAsync(
            [ServerPrograms.Default, file], "--cluster-enabled", "no", "--cluster-port", busPort);
        File.Delete(file);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        standby.Orders = new() { IsOver = true, KeepsClosed = Token, Former = new("deleted", "23456") };

        var report = await standby.Start().AwaitAsync(report => report.Former is not null);

        await using var client = await RedisConnection.ConnectAsync(source.Endpoint, new("default", "any"));
        var bar = WriteBar.Read(await client.ExecuteAsync(ServerCommands.ConfigGet(WriteBar.Directive)));
        Assert.Equal(isClosed ? Token + 1 : 0, bar);
        Assert.Equal(isClosed, report.FoundOpen is not null);
        Assert.Equal(new(Path.GetFileName(file), "23456"), report.Former);
    }
}
