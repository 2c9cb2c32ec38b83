using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.Following;

/// <summary>Which RedisCluster at the address of a former primary is closed.</summary>
public sealed class RecreatedSourceTests
{
    const int Token = ReadOnlyMarker.FirstToken + 7;

    readonly string _uid = $"{Guid.NewGuid()}";

    [Theory(Explicit = true)]
    [Trait("Needs", "Root")]
    [InlineData("23456", "anybody", true)]
    [InlineData("23457", "anybody", false)]
    [InlineData("23456", "slotwise-follower", false)]
    public async Task Only_a_namesake_that_is_no_successor_is_closed(string busPort, string user, bool isClosed)
    {
        await using var source = await StartAsync(busPort, user);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        standby.Orders = new() { IsPromoted = true, KeepsClosed = Token, Former = new("deleted", "23456") };

        var report = await standby.Start().AwaitAsync(report => report.Former is not null);

        Assert.Equal(isClosed ? Token + 1 : 0, await ReadBarAsync(source));
        Assert.Equal(isClosed, report.WritableSourceWarning is not null);
        Assert.Equal(new(_uid, "23456"), report.Former);
    }

    [Fact(Explicit = true)]
    public async Task A_namesake_that_has_run_unseen_is_only_reported_and_then_watched_no_more()
    {
        await using var source = await StartAsync("23456", "anybody");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        standby.Orders = new() { IsPromoted = true, KeepsClosed = Token, Former = new("deleted", "23456") };
        await Task.Delay(TimeSpan.FromSeconds(182));

        var report = await standby.Start().AwaitAsync(report => report.Former is { IsReopened: true });

        Assert.Contains("set spec.readOnly", report.WritableSourceWarning);
        Assert.Equal(0, await ReadBarAsync(source));
    }

    static async Task<int> ReadBarAsync(RedisServer source)
    {
        await using var client = await RedisConnection.ConnectAsync(source.Endpoint, new("default", "any"));
        return ReadOnlyMarker.Read(await client.ExecuteAsync(ServerCommands.ConfigGet(ReadOnlyMarker.Directive)));
    }

    async Task<RedisServer> StartAsync(string busPort, string user)
    {
        var file = $"{Directory.CreateDirectory("/run/slotwise").FullName}/{_uid}";
        await File.WriteAllTextAsync(file, $"user {user} off\n");
        var source = await RedisServer.StartAsync(
            [ServerPrograms.Default, file], "--cluster-enabled", "no", "--cluster-port", busPort);
        File.Delete(file);
        return source;
    }
}
