using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Slotwise.Data.Backups;
using Slotwise.Data.Stores;
using Slotwise.Entities.Tests;
using static Slotwise.Data.Tests.HttpStandIn;

namespace Slotwise.Data.Tests.Buckets;

/// <summary>A real store behind a proxy, which plays a bad network or a company's rules.</summary>
public sealed class ProxiedBucketTests : IAsyncLifetime
{
    readonly StoreServer _server = new("rclone");
    readonly HttpStandIn _proxy = new();
    readonly TestStore _store = new();

    StoreAddress Address => new("s3://backups/orders") { Environment = _server.Variables.GetValueOrDefault };

    public async ValueTask InitializeAsync()
    {
        await _server.StartAsync();
        _server.Variables["AWS_ENDPOINT_URL"] = _proxy.Url;
        _proxy.Answer = PassOn;
        _store.Store = Address.Open();
    }

    public ValueTask DisposeAsync()
    {
        _proxy.Dispose();
        _server.Dispose();
        _store.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task One_broken_request_in_fifty_costs_no_second_fork()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 2, 0, "--repl-ping-replica-period", "999");
        await cluster.FillAsync(100);

        // A master that never had a replica forks once more, to begin counting offsets.
        await _store.BackUpAsync(cluster);
        await Task.WhenAll(cluster.RunOnAsync(0, "CONFIG", "RESETSTAT"), cluster.RunOnAsync(1, "CONFIG", "RESETSTAT"));
        var requests = 0;
        _proxy.Answer = ask =>
            Interlocked.Increment(ref requests) is var number && number % 50 == 0 ? Cut(ask) : PassOn(ask);

        for (var made = 1; requests < 100; made++)
        {
            Assert.Equal(100, (await _store.NewBackup(cluster, isPinned: true).RunAsync(default)).Keys);
            await AssertForksAsync(cluster, made);
        }
    }

    /// <summary>Twice, as the library repeats once by itself.</summary>
    [Theory(Explicit = true)]
    [InlineData("cut")]
    [InlineData("lost")]
    [InlineData("refused")]
    [InlineData("silent")]
    public async Task Every_request_part_and_range_is_repeated_alone(string fault)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await cluster.FillAsync(120_000);
        var tries = new ConcurrentDictionary<string, int>();
        _proxy.Answer = ask => (fault, tries.AddOrUpdate(ask.Head[0] + ask["Range"], 1, (_, old) => old + 1)) switch
        {
            ("cut", <= 2) => Cut(ask),
            ("lost", <= 2) => PassOn(ask)[..1],
            ("refused", <= 2) => Error(503, "SlowDown"),
            ("silent", 1) when ask.Is("PUT", "partNumber=2") => null,
            _ => PassOn(ask),
        };

        Assert.Equal(120_000, (await _store.BackUpAsync(cluster)).Keys);

        await AssertForksAsync(cluster, 1);
        Assert.True(_proxy.Asked.Count(ask => ask.Is("PUT", "partNumber=2")) > 1);
    }

    [Fact(Explicit = true)]
    public async Task A_bucket_gets_the_encryption_that_it_demands_and_needs_exactly_the_manuals_policy()
    {
        const string Header = "x-amz-server-side-encryption";
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        _proxy.Answer = ask =>
            ask.Is("POST", "?uploads") && (ask[Header], ask[$"{Header}-aws-kms-key-id"]) != ("aws:kms", "alias/shop")
                ? Error(403, "AccessDenied")
                : PassOn(ask);
        await TestStore.FailsAsync(Failure.StoreRefused, "s3.kmsKeyId", _store.BackUpAsync(cluster));

        _store.Store = (Address with { KmsKeyId = "alias/shop" }).Open();
        await _store.BackUpAsync(cluster);
        var last = await _store.BackUpAsync(cluster);
        _store.Keep(1);
        Assert.Throws<IOException>(() => _store.Store.Write("half", 1, _ => throw new IOException(), default));

        Assert.Equal([last.Id], _store.Ids);
        var policy = Repository.Read("docs/backups.md").Split("```json")[1].Split("```")[0];
        var allowed = Regex.Matches(policy, "\"s3:([A-Z]\\w+)").Select(match => match.Groups[1].Value);
        Assert.Equal(allowed.Order(), _proxy.Asked.Select(ActionOf).Distinct().Order());

        static string ActionOf(HttpAsk ask) => ask.Method switch
        {
            "GET" when ask.Target.Contains("uploads") => "ListBucketMultipartUploads",
            "GET" when ask.Target.Contains("prefix=orders/") => "ListBucket",
            _ when !ask.Target.Contains("/backups/orders/") => ask.Target,
            "GET" or "HEAD" => "GetObject",
            "DELETE" => ask.Target.Contains("uploadId") ? "AbortMultipartUpload" : "DeleteObject",
            _ => "PutObject",
        };
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false, Explicit = true)]
    public async Task An_archived_backup_stops_nothing_and_keeps_its_pin(bool isRecordReadable)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var pinning = new Backup(cluster.ListAsync, _store.Store, "shop", TestStore.Owner) { StartsPinned = true };
        var old = await pinning.RunAsync(default);
        await (isRecordReadable ? _store.BackUpAsync(cluster) : Task.CompletedTask);
        _proxy.Answer = ask => ask.Is("GET", $"{old.Id}/manifest") ? Error(403, "InvalidObjectState") : PassOn(ask);

        var last = await _store.BackUpAsync(cluster);
        _store.Keep(1);

        Assert.Equal([last.Id], _store.Ids);
        await TestStore.FailsAsync(Failure.StoreRefused, "is archived", _store.RestoreAsync(cluster, old.Id));
        _proxy.Answer = PassOn;
        _store.Keep(1);
        Assert.Equal([old.Id, last.Id], _store.Ids);
    }

    [Fact(Explicit = true)]
    public void The_upload_of_a_killed_Job_is_aborted_also_where_no_prefix_finds_it()
    {
        _proxy.Answer = ask => ask.Method == "DELETE" ? Error(403, "AccessDenied") : PassOn(ask);
        Assert.Throws<IOException>(() => _store.Store.Write("ours/half", 1, _ => throw new IOException(), default));
        Assert.Throws<IOException>(() => _store.Store.Write("other/half", 1, _ => throw new IOException(), default));
        _proxy.Answer = ask => ask.Is("GET", "prefix=") ? Reply(200, "<ListMultipartUploadsResult/>") : PassOn(ask);

        _store.Store.AbortUploads("ours", _ => true, default);

        var left = new HashSet<string>();
        _proxy.Answer = PassOn;
        _store.Store.AbortUploads("", left.Add, default);
        Assert.Equal(["other/half"], left);
    }

    [Fact(Explicit = true)]
    public async Task A_history_costs_one_request_for_each_segment_and_is_encrypted_as_the_bucket_demands()
    {
        using var bucket = (Address with { KmsKeyId = "alias/shop" }).Open();
        await using var rig = await History.ArchiveRig.StartAsync("redis 7.0", store: bucket);
        await rig.Cluster.FillAsync(100);
        var archiver = rig.Start();
        var second = await archiver.AwaitSecondAsync();
        await archiver.StopAsync();

        var segments = bucket.List("", default).Count(file => file.Name.Contains(".segment"));
        var asked = _proxy.Asked.Where(ask => ask.Target.Contains(".segment")).ToList();
        Assert.Equal(segments, asked.Count);
        Assert.All(asked, ask => Assert.Equal("aws:kms", ask["x-amz-server-side-encryption"]));
        Assert.Equal(100, rig.ReadKeys(second).Count);
    }

    [Fact(Explicit = true)]
    public void An_endpoint_may_end_in_the_buckets_name()
    {
        _server.Variables["AWS_ENDPOINT_URL"] = $"{_proxy.Url}/backups/";
        using var store = Address.Open();

        store.Write("a/file", 1, file => file.WriteByte(1), default);

        Assert.Equal([new("a/file", 1)], store.List("", default));
        Assert.Equal([new("a/file", 1)], _store.Store.List("", default));
    }

    static async Task AssertForksAsync(LocalCluster cluster, int forks)
    {
        for (var node = 0; node < cluster.Nodes.Count; node++)
        {
            Assert.Contains($"total_forks:{forks}\r", (await cluster.RunOnAsync(node, "INFO", "stats")).AsText());
        }
    }

    string PassOn(HttpAsk ask) => Pass(ask, _server);

    /// <summary>The store acts, and the end of its answer is lost.</summary>
    string Cut(HttpAsk ask) => PassOn(ask)[..^20];
}
