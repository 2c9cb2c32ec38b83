using Slotwise.Redis;

namespace Slotwise.Data.Tests.InPlace;

/// <summary>The Job of a RedisRestore on real servers.</summary>
public sealed class InPlaceTests : InPlaceTest
{
    [Theory]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8", Explicit = true)]
    [InlineData("valkey 9", Explicit = true)]
    public async Task An_exact_restore_is_counted_made_and_undone(string server)
    {
        await using var cluster = await LocalCluster.StartAsync(server, shards: 2, replicas: 1);
        await Contents.FillAsync(cluster, seed: 1, hasFieldTtls: server != "redis 7.0", keys: 30);
        await RunAsync(cluster, "SET gone 1", "SET value 1", "SET ttl 1", "SETRANGE large 5000000 x");
        var backup = await Store.BackUpAsync(cluster);
        var good = await Contents.DescribeAsync(cluster.Masters);
        await RunAsync(cluster, "DEL gone", "SET value 2", "EXPIRE ttl 9999", "SET a 1", "SET b 1", "SET  1");
        await cluster.RunOnAsync(0, "FUNCTION", "LOAD", "REPLACE", Contents.Library.Replace("42", "43"));
        await using var restore = new PlayedOperator(cluster, Store) { HasLateServer = true };

        var preview = await restore.CheckAsync();
        Assert.Equal(new(backup.Id, Added: 1, Changed: 2, Deleted: 3, Kept: 31), preview with { Warning = null });
        Assert.Equal("the function library shop would be replaced or deleted", preview.Warning);
        await RunAsync(cluster, "SET last 1");
        var bad = await Contents.DescribeAsync(cluster.Masters);
        await restore.ApproveAsync();

        Assert.Equal(good, await Contents.DescribeAsync(cluster.Masters));
        Assert.Equal("42", $"{await cluster.RunOnAsync(0, "FCALL", "answer", 0)}");
        Assert.DoesNotContain(true, await MarksAsync(cluster.Nodes.Select(node => node.Connection)));
        Assert.Equal(backup.Id, (await PreviewAsync(new(cluster, Store))).Source);
        await RestoreAsync(new(cluster, Store) { Source = restore.Source with { Id = restore.UndoBackup } });
        Assert.Equal(bad, await Contents.DescribeAsync(cluster.Masters));
    }

    [Fact]
    public async Task Only_chosen_keys_change_and_Missing_overwrites_none()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, "MSET {a}1 old {a}2 old", "MSET {b}1 old {b}2 old");
        await Store.BackUpAsync(cluster);
        await cluster.FlushAsync();
        await RunAsync(cluster, "MSET {a}2 new {a}3 new", "MSET {b}2 new {b}3 new");
        var later = await Store.BackUpAsync(cluster);
        var lostAt = later.TakenAt;
        var slot = new KeyChoice(null, null) { Slots = SlotSet.Of(SlotHash.Of("a")) };

        await RestoreAsync(new(cluster, Store) { IsExact = false, Choice = slot, LostAt = lostAt });
        Assert.Equal("old new new - new new", await ValuesAsync());
        await RunAsync(cluster, "SET slotwise-draft:{b}:1 half");
        await RestoreAsync(new(cluster, Store) { Choice = new(null, ["{b}*"]), LostAt = lostAt });
        Assert.Equal(5, await cluster.CountAsync());
        Assert.Equal("old new new old old -", await ValuesAsync());
        await RestoreAsync(new(cluster, Store) { Source = new(Store.Store, null) { Id = later.Id }, Choice = slot });
        Assert.Equal("- new new old old -", await ValuesAsync());
        var emptySlot = new KeyChoice(null, null) { Slots = SlotSet.Of(1) };
        var nothing = await RestoreAsync(new(cluster, Store) { IsExact = false, Choice = emptySlot });
        Assert.Matches(
            @"^\S+-pinned .* repeat that restore .*; the source has none of the chosen keys$",
            string.Join("; ", nothing.Warnings));

        async Task<string> ValuesAsync()
        {
            var values = await Task.WhenAll(
                from tag in "ab" from number in "123" select cluster.RunAsync("GET", $"{{{tag}}}{number}"));
            return string.Join(' ', values.Select(value => value.IsNull ? "-" : value.AsText()));
        }
    }

    [Fact]
    public async Task Sessions_whose_TTL_was_renewed_are_not_called_expired_and_can_be_spared()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, "SET price 10", "SET session:1 a PX 4000", "SET session:2 b PX 4000");
        await Store.BackUpAsync(cluster);
        await RunAsync(cluster, "SET price 1", "SET session:1 c EX 900", "SET session:3 d", "SET junk 1");
        await LocalCluster.UntilAsync(async () => (await cluster.RunAsync("GET", "session:2")).IsNull);

        var preview = await PreviewAsync(new(cluster, Store));
        await RestoreAsync(new(cluster, Store) { Choice = new(null, null) { Except = ["session:*"] } });

        Assert.Matches(
            "^1 of the deleted keys are alive only .* --except .*; 1 key has expired since$", preview.Warning);
        var values = await Task.WhenAll(
            "price session:1 session:3 junk".Split(' ').Select(key => cluster.RunAsync("GET", key)));
        Assert.Equal("10 c d -", string.Join(' ', values.Select(value => value.IsNull ? "-" : value.AsText())));
    }

    [Fact]
    public async Task Only_a_restore_that_has_begun_to_write_makes_latest_skip_later_backups()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, "SET price 10");
        var source = new RestoreSource(Store.Store, null) { Id = (await Store.BackUpAsync(cluster)).Id };
        await RunAsync(cluster, "SET price 20");
        await Store.BackUpAsync(cluster);
        await using (var cancelled = new PlayedOperator(cluster, Store) { Source = source })
        {
            await cancelled.CheckAsync();
            await cancelled.BackUpAsync();
            Assert.Equal(cancelled.UndoBackup, Store.FindLatest(new()).Backup!.Id);
        }

        await RestoreAsync(new(cluster, Store) { Source = source });
        Assert.Equal(source.Id, Store.FindLatest(new()).Backup!.Id);
    }

    [Fact]
    public async Task Missing_makes_a_cache_evict_nothing_and_keeps_its_library()
    {
        await using var cluster =
            await LocalCluster.StartAsync("redis 7.0", shards: 1, replicas: 0, "--maxmemory-policy", "allkeys-lru");
        var noise = new byte[6 << 20];
        new Random(1).NextBytes(noise);
        await cluster.FillAsync(2000);
        await cluster.RunAsync("XADD", "kept", "*", "field", noise);
        await RunAsync(cluster, "SETRANGE lost 6000000 x");
        await cluster.RunOnAsync(0, "FUNCTION", "LOAD", Contents.Library);
        await Store.BackUpAsync(cluster);
        await RunAsync(cluster, "DEL lost", "DEL key:1");
        await cluster.RunOnAsync(0, "FUNCTION", "LOAD", "REPLACE", Contents.Library.Replace("42", "43"));
        await using var early = new PlayedOperator(cluster, Store) { IsExact = false };
        await early.CheckAsync();
        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", (await cluster.InfoAsync(0)).UsedMemory + (3 << 20));

        await TestStore.FailsAsync(Failure.DoesNotFit, "has room for", early.ApproveAsync());
        await TestStore.FailsAsync(
            Failure.DoesNotFit, "has room for", PreviewAsync(new(cluster, Store) { IsExact = false }));
        await RunAsync(cluster, "SET lost small");
        var result = await RestoreAsync(new(cluster, Store) { IsExact = false });

        Assert.Equal((1, 2002), (result.Written, await cluster.CountAsync()));
        Assert.Equal(["the function library shop has other code than in the source, and was kept"], result.Warnings);
    }

    [Theory(Explicit = true)]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task A_full_server_that_lacks_a_module_is_refused_by_the_check(string server)
    {
        await using var cluster = await LocalCluster.StartAsync(server);
        var ofModule = TestStore.Rdb([7, 1, .. "k"u8, 0x81, 1, 2, 3, 4, 5, 6, 7, 8, 2, 1, 0]);
        var source = new RestoreSource(Store.Store, null) { Files = [Store.Add(ofModule).Stored.Name] };
        await FillUpAsync(cluster);

        await TestStore.FailsAsync(
            Failure.UnsupportedData, "cannot load", PreviewAsync(new(cluster, Store) { Source = source }));
    }

    [Theory(Explicit = true)]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task Two_pods_restore_an_empty_name_and_hashes_whose_fields_have_expired(string server)
    {
        await using var cluster = await LocalCluster.StartAsync(server, shards: 2, replicas: 1);
        await cluster.FillAsync(2000, isMixed: true);
        await RunAsync(cluster, "SETRANGE  5000000 x", "HSET some a 1 b 2", "HSET all a 1");
        await RunAsync(cluster, "HEXPIRE some 4 FIELDS 1 a", "HEXPIRE all 4 FIELDS 1 a");
        await Store.BackUpAsync(cluster);
        await LocalCluster.UntilAsync(HaveExpiredAsync);
        var good = await Contents.DescribeAsync(cluster.Masters);
        await using var restore = new PlayedOperator(cluster, Store);
        await StopHalfwayAsync(restore, cluster);

        await Task.WhenAll(restore.StartPod(), restore.StartPod());

        await LocalCluster.UntilAsync(HaveExpiredAsync);
        Assert.Equal(good, await Contents.DescribeAsync(cluster.Masters));
        Assert.DoesNotContain(true, await MarksAsync(cluster.Nodes.Select(node => node.Connection)));

        async Task<bool> HaveExpiredAsync() =>
            $"{await cluster.RunAsync("EXISTS", "all")} {await cluster.RunAsync("HLEN", "some")}" == "0 1";
    }

    [Fact]
    public async Task Bad_input_is_refused_by_the_check_and_a_full_server_is_restored()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, "SET small 1");
        var small = new RestoreSource(Store.Store, null) { Id = (await Store.BackUpAsync(cluster)).Id };
        await RunAsync(cluster, "SETRANGE large 9000000 x");
        var large = await Store.BackUpAsync(cluster);
        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", 6_000_000);

        await TestStore.FailsAsync(Failure.DoesNotFit, "has room for", PreviewAsync(new(cluster, Store)));
        await TestStore.FailsAsync(
            Failure.DoesNotFit, "has room for", PreviewAsync(new(cluster, Store) { Choice = new(null, ["s*"]) }));
        await TestStore.FailsAsync(
            Failure.NothingChosen,
            "matches no key",
            PreviewAsync(new(cluster, Store) { IsExact = false, Choice = new(null, ["x*"]) }));
        await File.AppendAllTextAsync(Store.PathOf(large), "damage");
        await TestStore.FailsAsync(Failure.BadFile, large.Id, PreviewAsync(new(cluster, Store)));
        var wiping = await PreviewAsync(new(cluster, Store) { Source = small, Choice = new(null, ["l*"]) });
        Assert.Contains("delete 1 and keep 0; the source has none of the chosen keys", wiping.Describe());
        Assert.Equal(2, await cluster.CountAsync());

        await RestoreAsync(new(cluster, Store) { Source = small });
        Assert.Equal((1, 6_000_000), (await cluster.CountAsync(), (await cluster.InfoAsync(0)).MaxMemory));
    }

    [Fact]
    public async Task Half_a_restore_is_marked_and_hidden_and_goes_on_after_a_failover_with_its_own_source()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", shards: 1, replicas: 1);
        await RunAsync(cluster, "RPUSH jobs a b");
        await Store.BackUpAsync(cluster);
        var good = await Contents.DescribeAsync(cluster.Masters);
        await RunAsync(cluster, "DEL jobs", "SET bad 1");
        await using var restore = new PlayedOperator(cluster, Store);
        await restore.SetUserAsync("app", "on >app ~* +@all");
        await using var worker = await cluster.Nodes[0].Server.ConnectAsync(new("app", "app"));
        await using var reader = await cluster.Nodes[0].Server.ConnectAsync(new("app", "app"));
        var popping = worker.ExecuteAsync([new("BLPOP", "jobs", 0)], TimeSpan.FromMinutes(9), default);
        await LocalCluster.UntilAsync(async () => (await cluster.InfoAsync(0))["blocked_clients"] == "1");

        await StopHalfwayAsync(restore, cluster);

        await Assert.ThrowsAnyAsync<RedisException>(() => popping);
        Assert.DoesNotContain(false, await MarksAsync(cluster.Nodes.Select(node => node.Connection)));
        RedisCommand[] reads =
            [new("EXISTS", "jobs"), new("DBSIZE"), new("SCAN", 0), new("EVAL", "return redis.call('dbsize')", 0)];
        var replies = await reader.ExecuteAsync(reads, TimeSpan.FromMinutes(1), default);
        Assert.All(replies, reply => Assert.True(reply.IsError));
        await cluster.FailOverAsync(0);
        await restore.StartPod();
        Assert.Equal(good, await Contents.DescribeAsync(cluster.Masters));
        Assert.DoesNotContain(true, await MarksAsync(cluster.Masters));
    }

    [Fact(Explicit = true)]
    public async Task Files_that_have_changed_since_the_approval_are_not_restored()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var expired = new byte[] { 252, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, (byte)'e', 1, 1 };
        var name = Store.Add(TestStore.Rdb([.. expired, 0, 1, (byte)'k', 1, (byte)'1'])).Stored.Name;
        await RunAsync(cluster, "SET e renewed");
        var source = new RestoreSource(Store.Store, null) { Files = [name] };
        await using var restore = new PlayedOperator(cluster, Store) { Source = source };

        Assert.Contains("delete 1 and keep 0; 1 of the deleted keys", (await restore.CheckAsync()).Describe());
        await restore.ApproveAsync();
        await File.WriteAllBytesAsync(Path.Combine(Store.Root, name), TestStore.Rdb());

        await TestStore.FailsAsync(Failure.SourceChanged, "was approved", restore.StartPod());
        Assert.Equal((1, "1"), (await cluster.CountAsync(), (await cluster.RunAsync("GET", "k")).AsText()));
    }

    [Fact(Explicit = true)]
    public async Task Values_of_modules_and_of_unknown_formats_are_restored()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 8.8");
        await using var spare =
            await LocalCluster.StartServerAsync("redis 8.8", "--cluster-enabled", "no", "--dir", Store.Root);
        await RunAsync(cluster, "VADD vectors VALUES 2 1 2 a");
        var noise = new byte[2 << 20];
        new Random(1).NextBytes(noise);
        byte[] large = [0, 1, .. "l"u8, 0x80, 0, 0x20, 0, 0, .. noise];
        var withMetadata = Store.Add(TestStore.Rdb([243, 0, 0, 1, .. "k"u8, 1, .. "1"u8, .. large])).Stored.Name;
        var backup = await Store.BackUpAsync(cluster);
        var source = new RestoreSource(Store.Store, null) { Files = [backup.Id, withMetadata] };
        await RunAsync(cluster, "VADD vectors VALUES 2 3 1 b", "SET k 2");
        await FillUpAsync(cluster);
        await using var restore =
            new PlayedOperator(cluster, Store) { Source = source, Loader = new(spare.Endpoint, Store.Root) };

        Assert.Equal(2, (await restore.CheckAsync()).Changed);
        await restore.ApproveAsync();

        Assert.Equal("1 1", $"{await cluster.RunAsync("VCARD", "vectors")} {await cluster.RunAsync("GET", "k")}");
        await RunAsync(cluster, "DEL k");
        var added =
            await RestoreAsync(new(cluster, Store) { IsExact = false, Source = source, Loader = restore.Loader });
        Assert.Equal((1, 2), (added.Written, added.Kept));
    }

    [Fact(Explicit = true)]
    public async Task A_full_cache_comes_back_and_so_does_an_empty_one()
    {
        await using var cluster = await LocalCluster.StartAsync(
            "redis 7.0", shards: 1, replicas: 0, "--maxmemory", "12mb", "--maxmemory-policy", "allkeys-lru");
        var empty = new RestoreSource(Store.Store, null) { Id = (await Store.BackUpAsync(cluster)).Id };
        await cluster.FillAsync(80_000);
        var full = await Store.BackUpAsync(cluster);

        await RestoreAsync(new(cluster, Store));
        Assert.InRange(await cluster.CountAsync(), full.Keys * 8 / 10, full.Keys);
        await RestoreAsync(new(cluster, Store) { Source = empty });
        Assert.Equal(0, await cluster.CountAsync());
    }

    static async Task FillUpAsync(LocalCluster cluster)
    {
        await RunAsync(cluster, "SETRANGE filling 20000000 x");
        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", 15_000_000);
    }

    static Task<bool[]> MarksAsync(IEnumerable<RedisConnection> servers) =>
        Task.WhenAll(servers.Select(server => server.ExecuteAsync(PartialRestoreMarker.Read)));

    static async Task<RestorePreview> PreviewAsync(PlayedOperator restore)
    {
        await using (restore)
        {
            return await restore.CheckAsync();
        }
    }
}
