using Slotwise.Data.Comparing;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.Following;

/// <summary>Bad input is a problem with its remedy, and deletes nothing until the user approves.</summary>
public sealed class SafeguardTests
{
    [Fact]
    public async Task Each_wrong_source_has_its_reason_and_keys_of_the_target_stay_until_the_approval()
    {
        using TestAuthority ours = new(DateTimeOffset.UtcNow), other = new(DateTimeOffset.UtcNow);
        var (port, file) = (FreePort.Find(), Path.GetTempFileName());
        var (certificate, key) = ours.Issue(["old.example.com"]);
        await File.WriteAllTextAsync(file, $"{certificate}\n{key}\n{ours.Root}");
        await using var source = await LocalCluster.StartSingleAsync(
            "redis 7.0", 0, "--tls-port", $"{port}", "--tls-cert-file", file, "--tls-key-file", file,
            "--tls-ca-cert-file", file);
        File.Delete(file);
        await source.FillAsync(50_000);
        await source.RunAsync(["ACL", "SETUSER", "reader", "on", ">right", .. DocumentedRights()]);
        await using var standby = await Standby.MakeAsync(new("127.0.0.1", FreePort.Find()), shards: 1);
        await standby.Cluster.RunAsync("SET", "own", 1);
        await standby.Cluster.RunAsync("CONFIG", "SET", "maxmemory", "5mb");
        var tls = new RedisTls(ours.Root) { ServerName = "old.example.com", Certificate = new(certificate, key) };
        var secured = new RedisEndpoint("127.0.0.1", port) { Tls = tls };

        await AssertAsync(standby.Source.Endpoint, null, Failure.SourceUnreachable, "spec.follow.address");
        await AssertAsync(secured, "wrong", Failure.SourceRefused, "spec.follow.passwordSecret");
        await AssertAsync(standby.Cluster.Endpoint, null, Failure.SourceIsTarget, "this cluster itself");
        var distrusted = secured with { Tls = tls with { Authorities = other.Root } };
        await AssertAsync(distrusted, "right", Failure.SourceRefused, "spec.follow.tls");
        await AssertAsync(secured, "right", Failure.DoesNotFit, "spec.shards");
        await standby.Cluster.RunAsync("CONFIG", "SET", "maxmemory", "0");
        standby.Orders = new() { Approval = "true", HandedOver = ReadOnlyMarker.FirstToken };
        var report = await AssertAsync(secured, "right", Failure.TargetHasKeys, "slotwise.dev/replace-keys=yes-");

        standby.Orders = new() { Approval = report.ApprovalToken };
        Assert.Equal(FollowPhase.Streaming, (await standby.CatchUpAsync()).Phase);
        await source.RunAsync("RENAME", "key:1", "renamed");
        await source.RunAsync("SET", "", "a key with an empty name");
        await standby.PromoteAsync(accepted: (await standby.CatchUpAsync()).Hazards!.Single().IdIn(report.Run));
        await standby.AssertComparesAsync();

        async Task<FollowReport> AssertAsync(RedisEndpoint address, string? password, Failure reason, string remedy)
        {
            await standby.KillAsync();
            standby.Source = new(address, password is null ? null : new("reader", password));
            var said = await standby.Start().AwaitAsync(reason);
            Assert.Contains(remedy, said.Problem);
            Assert.Equal("1", await standby.GetAsync("own"));
            return said;
        }
    }

    [Theory]
    [InlineData(0, "no")]
    [InlineData(200, "yes")]
    public async Task A_source_that_comes_back_empty_is_not_copied_even_if_it_fills_again(int keys, string appendOnly)
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var link = new SlowLink(source.Endpoint);
        await using var standby = await Standby.MakeAsync(link.Endpoint);
        await Contents.FillAsync(source, seed: 1, hasFieldTtls: false, keys: 30);
        await standby.Start().AssertEqualsAsync(source);
        var before = await Contents.DescribeAsync(source.Masters);

        await source.Nodes[0].Server.KillAsync();
        await using var restarted = await LocalCluster.StartSingleAsync("redis 7.0", 0, "--appendonly", appendOnly);
        await restarted.FillAsync(keys);
        link.Server = restarted.Endpoint;

        var asked = await standby.AwaitAsync(Failure.SourceLostKeys);
        await standby.KillAsync();
        await restarted.FillAsync(200);
        await standby.Start().AwaitAsync(report => report.At > asked.At.AddSeconds(2) && report.Reason == asked.Reason);
        Assert.Equal(before, await Contents.DescribeAsync(standby.Cluster.Masters));
        Assert.Equal(1, await standby.Cluster.Masters.First().ExecuteAsync(ServerCommands.FunctionLibraryCount));
        standby.Orders = new() { Approval = asked.ApprovalToken };
        Assert.Null((await standby.AssertEqualsAsync(restarted)).ApprovalToken);
    }

    [Fact]
    public async Task A_function_has_arrived_when_the_report_says_that_all_writes_have()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        standby.Start();

        foreach (var count in Enumerable.Range(1, 8))
        {
            var code = $"#!lua name=l{count}\nredis.register_function('f{count}', function() return 1 end)";
            await source.Masters.First().ExecuteAsync(new RedisCommand("FUNCTION", "LOAD", code));
            await standby.CatchUpAsync();

            var master = standby.Cluster.Masters.First();
            Assert.Equal(count, await master.ExecuteAsync(ServerCommands.FunctionLibraryCount));
        }
    }

    [Fact]
    public async Task A_chain_is_followed_and_a_circle_is_refused()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var first = await Standby.MakeAsync(source.Endpoint);
        await using var second = await Standby.MakeAsync(first.Cluster.Endpoint, shards: 1);
        await first.Start().CatchUpAsync();
        await second.Start().CatchUpAsync();
        await Contents.FillAsync(source, seed: 1, hasFieldTtls: false, keys: 30);
        await first.CatchUpAsync();
        await second.AssertEqualsAsync(source);
        second.Orders = new() { Promotes = true, ClosesSource = true };
        Assert.Contains("is a standby", (await second.AwaitAsync(Failure.SourceNotClosed)).Problem);

        await first.KillAsync();
        first.Source = new(second.Cluster.Endpoint);

        Assert.Contains("circle", (await first.Start().AwaitAsync(Failure.SourceIsTarget)).Problem);
    }

    [Fact]
    public async Task A_full_target_skips_nothing_and_its_backup_has_only_the_source_keys()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        await standby.Start().CatchUpAsync();

        await standby.Cluster.RunAsync("CONFIG", "SET", "maxmemory", "1mb");
        await standby.AwaitAsync(report => report is { Reason: nameof(Failure.DoesNotFit), LagBytes: > 0 });
        await writer.DisposeAsync();
        await source.FillAsync(20_000);
        await source.RunAsync("SET", "key:1", new byte[9 << 20]);
        await standby.AwaitAsync(report => report.LagBytes > 12_000_000);
        await source.RunAsync("CLIENT", "KILL", "TYPE", "replica");
        await standby.Cluster.RunAsync("CONFIG", "SET", "maxmemory", "0");

        Assert.Equal(0, (await standby.CatchUpAsync()).Recopies);
        await writer.AssertArrivedAsync(standby.AskAsync);
        using var store = new TestStore();
        await using var restored = await LocalCluster.StartAsync("redis 7.0");
        var backup = await store.BackUpAsync(standby.Cluster);
        await store.RestoreAsync(restored);

        // On a busy machine, sessions may expire on the source before their last renewal.
        var keys = await source.CountAsync();
        Assert.InRange(keys, 20_120 - CountingWriter.Lanes, 20_120);
        Assert.Equal((keys, keys), (backup.Keys, await restored.CountAsync()));
    }

    [Fact]
    public async Task Compare_lists_what_differs_even_in_a_key_that_never_rests()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint);
        await using var writer = new CountingWriter(command => source.Masters.First().ExecuteAsync(command));
        await source.FillAsync(2000);
        await source.RunAsync("XADD", "stream", "1-1", "a", "b");
        await standby.Start().CatchUpAsync();

        // A counter that is one too high would equal the source's while the follower lags by one increment.
        const string Damage =
            "INCRBY counter:1 1000000|LSET list:1 0 x|DEL key:1|EXPIRE key:2 99|SET \n 1|XDEL stream 1-1";
        foreach (var line in Damage.Split('|'))
        {
            await standby.Cluster.RunAsync([.. line.Split(' ')]);
        }

        var result = await standby.CompareAsync();
        Difference[] expected =
        [
            new("\\x0a", "only in the cluster"), new("counter:1", "another value"), new("key:1", "only in the source"),
            new("key:2", "another TTL"), new("list:1", "another value"), new("stream", "another value"),
        ];
        Assert.Equal(expected, result.Differences);
        Assert.Empty(result.Unproven);
        Assert.InRange((await standby.CompareAsync(sample: 100)).Keys, 80, 101);
    }

    [Theory]
    [InlineData("+memory")]
    [InlineData("-memory")]
    public async Task Reading_large_keys_makes_the_source_evict_none(string right)
    {
        await using var source = await LocalCluster.StartSingleAsync(
            "redis 7.0", 0, "--maxmemory", "80mb", "--maxmemory-policy", "allkeys-lru", "--rdbcompression", "no");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.RunAsync("DEBUG", "POPULATE", 200, "key", 300_000);
        await source.RunAsync("ACL", "SETUSER", "default", "-psync", right);

        await standby.Start().CatchUpAsync();

        await standby.AssertComparesAsync();
        Assert.Equal(200, await source.CountAsync());
    }

    [Fact]
    public async Task Old_keys_make_room_where_both_do_not_fit()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await source.RunAsync("DEBUG", "POPULATE", 200, "new", 100_000);
        await standby.Cluster.RunAsync("DEBUG", "POPULATE", 200, "old", 100_000);
        await standby.Cluster.RunAsync("CONFIG", "SET", "maxmemory", "36mb");

        standby.Orders = new() { Approval = (await standby.Start().AwaitAsync(Failure.TargetHasKeys)).ApprovalToken };

        await standby.AssertEqualsAsync(source);
    }

    [Fact]
    public async Task A_move_that_is_stuck_on_the_source_is_named()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0", 2);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        var other = await source.Masters.Last().ExecuteAsync(ClusterCommands.MyId);
        await source.RunAsync("SET", "b", 1);
        await source.Masters.First().ExecuteAsync(ClusterCommands.SetSlotMigrating(SlotHash.Of("b"), other));

        Assert.Contains("slot 3300", (await standby.Start().AwaitAsync(Failure.Interrupted)).Problem);

        await source.MoveAsync([SlotHash.Of("b")], 0, 1);
        await standby.AssertEqualsAsync(source);
    }

    [Fact]
    public async Task A_master_that_counts_its_replicas_is_only_scanned()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0", 0, "--min-replicas-to-write", "1");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);

        Assert.Contains(
            ReadOnlyMarker.Directive, (await standby.Start().AwaitAsync(Failure.SourceUnreachable)).Problem);
        await source.RunAsync("ACL", "SETUSER", "default", "-psync", "-config");

        Assert.Equal(FollowPhase.Scanning, (await standby.CatchUpAsync()).Phase);
        Assert.Equal("0", (await source.InfoAsync(0))["sync_full"]);
    }

    static string[] DocumentedRights() =>
        File.ReadLines(Path.Combine(AppContext.BaseDirectory, "following.md"))
            .Single(line => line.StartsWith("%R~* ", StringComparison.Ordinal)).Split(' ');
}
