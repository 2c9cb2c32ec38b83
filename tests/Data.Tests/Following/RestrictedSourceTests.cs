using Slotwise.Data.Servers;
using Slotwise.Data.Sources;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>The follower needs only what its way of copying needs.</summary>
public sealed class RestrictedSourceTests
{
    /// <summary>What each stand-in lacks comes from the manual's table.</summary>
    [Theory(Explicit = true)]
    [InlineData("ElastiCache", "valkey 9", 0, FollowPhase.Scanning)]
    [InlineData("MemoryDB", "redis 7.0", 2, FollowPhase.Scanning)]
    [InlineData("Memorystore for Redis", "redis 7.0", 0, FollowPhase.Streaming)]
    [InlineData("Memorystore for Redis", "redis 8.8", 0, FollowPhase.Scanning)]
    [InlineData("Azure Cache for Redis", "redis 6.2", 0, FollowPhase.Scanning)]
    [InlineData("Redis Cloud", "redis 8.8", 2, FollowPhase.Scanning)]
    public async Task A_stand_in_for_a_service_is_left(string service, string server, int shards, FollowPhase phase)
    {
        var row = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "following.md"))
            .Single(line => line.StartsWith($"| {service} |", StringComparison.Ordinal));
        var lacked = row.Split('`').Where((_, index) => index % 2 == 1)
            .Union(phase == FollowPhase.Scanning ? ["PSYNC"] : [])
            .ToLookup(name => name.Contains(' '));
        string[] directives =
        [
            "--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru",
            .. lacked[false].SelectMany(name => new[] { "--rename-command", name, "" }),
            "--user", "default", "on", "nopass", "~*", "+@all",
            .. lacked[true].Select(name => $"-{name.Replace(' ', '|')}"),
        ];
        await using var source = await (shards == 0
            ? LocalCluster.StartSingleAsync(server, 0, directives)
            : LocalCluster.StartAsync(server, shards, 0, directives));
        await using var standby = await Standby.MakeAsync(source.Endpoint, "valkey 9", shards: 1);
        await Contents.FillAsync(source, seed: 1, hasFieldTtls: false, keys: 30);

        var facts = await standby.CheckSourceAsync();
        await standby.Start().AwaitAsync(report => report.Phase == phase);
        await Contents.FillAsync(source, seed: 2, hasFieldTtls: false, keys: 30);
        await source.SendAsync("RPUSH b 2 1; SORT b STORE {b}sorted");
        await standby.CatchUpAsync();
        var report = await standby.PromoteAsync(closesSource: false);

        var touches = phase == FollowPhase.Scanning && service is not ("ElastiCache" or "Redis Cloud");
        Assert.Equal(touches, facts.Warnings.Contains(SourceCheck.DisturbedEviction));
        Assert.Equal(touches ? [SourceCheck.DisturbedEviction] : null, report.Warnings);
        Assert.Equal((SourceWrites.None, 0), (report.LastWrites, report.Recopies));
        Assert.True(await standby.CompareAsync() is { Keys: 62, Differences: [], Unproven: [] });
    }

    [Theory(Explicit = true)]
    [InlineData("redis 7.0", "+scan +pexpiretime", FollowPhase.Scanning)]
    [InlineData("redis 6.2", "+scan +pttl", FollowPhase.Scanning)]
    [InlineData("valkey 9", "+psync +replconf +ping +pexpiretime", FollowPhase.Streaming)]
    public async Task The_least_rights_suffice_while_writes_go_on(string server, string rights, FollowPhase phase)
    {
        await using var source = await LocalCluster.StartSingleAsync(server);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.SendAsync($"ACL SETUSER least on >secret ~* +info +dump {rights}; SET a 1 EX 900");
        standby.Source = new(source.Endpoint, new("least", "secret"));
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));

        await standby.CheckSourceAsync();
        await standby.Start().AwaitAsync(report => report.Phase == phase);
        await writer.AwaitRoundsAsync(1);
        await source.SendAsync("RENAME a b; MULTI; RENAME counter:1 c; RENAME c counter:1; EXEC");
        await standby.CatchUpAsync();
        await writer.DisposeAsync();
        await standby.CatchUpAsync();

        await writer.AssertArrivedAsync(standby.AskAsync);
        Assert.InRange(int.Parse($"{await standby.AskAsync(new("TTL", "b"))}", null), 1, 960);
    }

    [Fact]
    public async Task A_reading_without_a_transaction_counts_only_if_no_write_came_in_between()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0", replicas: 1);
        var address = new ServerAddress("old", source.Endpoint, null, null);
        using var server = await Server.ConnectAsync(address, SystemPlatform.Instance, default);
        using var reader = await Task.Run(() => new KeyReader(server, default));
        await source.SendAsync("CONFIG SET repl-ping-replica-period 9999; ACL SETUSER default -memory");
        Assert.True(await ReadAsync());

        // The server fills up, and the reading itself deletes the expired key.
        await source.SendAsync("DEBUG SET-ACTIVE-EXPIRE 0; SET a 1 PX 1; DEBUG SLEEP 0.01; CONFIG SET maxmemory 1");

        Assert.False(await ReadAsync());
        Assert.True(await ReadAsync());

        async Task<bool> ReadAsync()
        {
            var verdicts = new List<bool>();
            await Task.Run(() => reader.ReadWithPositions(["a"u8.ToArray()], _ => { }, verdicts.Add));
            return Assert.Single(verdicts);
        }
    }

    [Theory(Explicit = true)]
    [InlineData("redis 6.2")]
    [InlineData("redis 7.0")]
    [InlineData("valkey 9")]
    public async Task A_full_source_is_left(string server)
    {
        await using var source = await LocalCluster.StartSingleAsync(server);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.FillAsync(100);
        Assert.Equal("OOM", (await source.SendAsync("CONFIG SET maxmemory 1; SET a 1"))[1].ErrorCode);

        Assert.DoesNotContain((await standby.CheckSourceAsync()).Warnings, warning => warning.Contains("forbids"));
        await standby.Start().CatchUpAsync();
        await source.RunAsync("RENAME", "key:1", "renamed");
        var report = await standby.CatchUpAsync();

        Assert.Equal((FollowPhase.Streaming, 0), (report.Phase, report.Recopies));
        Assert.NotNull((await standby.PromoteAsync(accepted: report.Hazards![0].IdIn(report.Run))).Token);
        await standby.AssertComparesAsync();
    }

    [Fact(Explicit = true)]
    public async Task Without_COUNTKEYSINSLOT_a_new_history_goes_on_and_lost_keys_are_noticed()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.SendAsync("ACL SETUSER default -psync -cluster|countkeysinslot; SET a 1");
        await standby.Start().CatchUpAsync();
        await standby.CatchUpAsync();

        await source.SendAsync("DEBUG CHANGE-REPL-ID; SET b 1");
        await standby.AssertEqualsAsync(source);
        await standby.KillAsync();
        await source.SendAsync("DEBUG CHANGE-REPL-ID; DEL a");

        Assert.Contains("had 1 key where", (await standby.Start().AwaitAsync(Failure.SourceLostKeys)).Problem);
    }

    /// <summary>The servers listen on 127.0.0.1 alone.</summary>
    [Theory]
    [InlineData("hostname", "127.0.0.2", "localhost")]
    [InlineData("hostname", "127.0.0.1", "localhost")]
    [InlineData("ip", "127.0.0.2", "localhost")]
    [InlineData("ip", "127.0.0.1", "127.0.0.1")]
    public async Task Announced_host_names_are_dialled_without_TLS(string preferred, string address, string host)
    {
        await using var source = await LocalCluster.StartAsync(
            "redis 7.0", 1, 0, "--cluster-announce-hostname", "localhost", "--cluster-announce-ip", address,
            "--cluster-preferred-endpoint-type", preferred);
        using var finder = new SourceFinder(() => new(source.Endpoint), SystemPlatform.Instance, default);

        Assert.Equal(host, (await Task.Run(finder.Find))[0].Master.Endpoint.Host);
    }
}
