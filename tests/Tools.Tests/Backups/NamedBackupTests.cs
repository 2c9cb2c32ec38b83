using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Slotwise.Data.Tests;
using Slotwise.Entities;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Objects;
using Slotwise.Tools.Tests.PortForward;

namespace Slotwise.Tools.Tests.Backups;

/// <summary>The commands, with an API server whose pods are processes of this machine.</summary>
[Trait("Needs", "Linux")]
public sealed class NamedBackupTests : IDisposable
{
    const string Id = "orders-20261228-011358.634-7692c3ad3500000000";
    const string Group = "/apis/redis.slotwise.dev/v1beta1";

    readonly StoreServer _server = new("rclone");
    readonly List<string> _patches = [];
    Process? _pod;

    public void Dispose()
    {
        _pod?.Kill();
        _server.Dispose();
    }

    [Fact]
    public async Task A_mistyped_directory_is_no_empty_store()
    {
        var result = await SlotwiseProcess.RunAsync("backup", "list", "bakcups");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("there is no directory bakcups", result.Errors);
    }

    [Fact(Explicit = true)]
    [Trait("Needs", "Time")]
    public async Task A_backup_is_exported_and_deleted_by_name()
    {
        await _server.StartAsync();
        using var bucket = _server.Open(prefix: "shop");
        Fill();
        await using var api = await ApiServer.StartAsync();
        api.Answer = Answer;
        Describe(api, isPinned: true);
        var folder = $"{api.Kubeconfig}.out";
        var ns = "shop";

        await RunAsync(0, "shard-1.rdb: ", "export", "orders", "--to", folder);
        Assert.StartsWith("REDIS", File.ReadAllText($"{folder}/shard-1.rdb"));

        string[] byUrl = ["delete", "s3://backups/shop/", Id];
        ns = "other";
        api.Refuse = path => path.Contains("/shop/") ? null : (403, "Forbidden", "forbidden");
        await RunAsync(1, "spec.pinned of RedisBackup shop/first", byUrl);
        api.Refuse = path => path.Contains("/other/") ? null : (403, "Forbidden", "forbidden");
        await RunAsync(1, "redisbackups in namespace shop", byUrl);
        Assert.Equal(3, bucket.List("", default).Count());

        ns = "shop";
        api.Refuse = _ => null;
        Describe(api, isPinned: true, madeAt: $"{_server.Endpoint}/original");
        await RunAsync(0, "overrides that RedisBackup first.*is pinned", [.. byUrl, "--force"]);
        await RunAsync(1, "has no backup.*delete first -n shop", "delete", "orders", Id);
        Assert.Empty(_patches);

        Fill();
        Describe(api, isPinned: false);
        await RunAsync(0, "RedisBackup first is marked as Expired", "delete", "first");
        Assert.Empty(bucket.List("", default));
        Assert.Matches("Expired.*deletedBackupTime", Assert.Single(_patches));

        void Fill()
        {
            foreach (var file in Directory.GetFiles($"{Repository.Root}/tests/Data.Tests/Format1/{Id}"))
            {
                bucket.Write($"{Id}/{Path.GetFileName(file)}", 0, to => to.Write(File.ReadAllBytes(file)), default);
            }
        }

        async Task RunAsync(int exitCode, string words, params string[] arguments)
        {
            var result = await SlotwiseProcess.RunAsync(
                _server.Variables, ["-n", ns, "backup", .. arguments, "--kubeconfig", api.Kubeconfig]);
            Assert.True(result.ExitCode == exitCode, $"{result}");
            Assert.Matches($"(?s){words}", $"{result}");
            Assert.Null(_pod);
        }
    }

    void Describe(ApiServer api, bool isPinned, string? madeAt = null)
    {
        var store = new BackupStore
        {
            S3 = new() { Bucket = "backups", Endpoint = _server.Endpoint },
            Prefix = "shop",
            EncryptionSecret = new() { Name = "key" },
        };
        var cluster = new RedisCluster
        {
            Metadata = new() { Name = "orders", NamespaceProperty = "shop" },
            Spec = new() { Shards = 1, Image = "redis", Backup = new() { Store = store, Job = new() { Image = "x" } } },
        };
        store = store with { S3 = store.S3 with { Endpoint = madeAt ?? _server.Endpoint } };
        var report = new JobReport("", "") { Resource = "first", Backup = new(Id, store, "", default, 1, 1, 1) };
        var backup = new RedisBackup
        {
            Metadata = cluster.Metadata.With(JobReport.Annotation.To(report)) with { Name = "first" },
            Spec = new() { Cluster = "orders", Pinned = isPinned },
        };
        Add("redisclusters", "orders", JsonSerializer.Serialize(cluster, RedisCluster.JsonTypeInfo));
        Add("redisbackups", "first", JsonSerializer.Serialize(backup, RedisBackup.JsonTypeInfo));
        api.Objects["/api/v1/namespaces/shop/secrets/key"] =
            $$"""{"metadata": {}, "data": {"password": "{{Convert.ToBase64String("format 1"u8)}}"} }""";

        void Add(string kind, string name, string json)
        {
            api.Objects[$"{Group}/namespaces/shop/{kind}/{name}"] = json;
            api.Objects[$"{Group}/{kind}"] = $$"""{"metadata": {}, "items": [{{json}}]}""";
            api.Objects[$"{Group}/namespaces/shop/{kind}"] = api.Objects[$"{Group}/{kind}"];
        }
    }

    Task? Answer(HttpContext context) => (context.Request.Method, context.Request.Path.Value!.Split('/')) switch
    {
        ("PATCH", _) when !context.Request.Query.ContainsKey("dryRun") => PatchAsync(context),
        (_, [.., "log"]) => context.Response.WriteAsync($"{_pod!.StandardOutput.ReadLine()}\n"),
        (_, [.., "portforward"]) => ForwardAsync(context),
        (_, [.., "pods"] or [.., "pods", _]) => AnswerForPodAsync(context),
        _ => null,
    };

    async Task PatchAsync(HttpContext context)
    {
        _patches.Add($"{await JsonNode.ParseAsync(context.Request.Body)}");
        await context.Response.WriteAsync("""{"metadata": {}, "spec": {"cluster": "orders"}}""");
    }

    async Task AnswerForPodAsync(HttpContext context)
    {
        if (context.Request.Method == "POST")
        {
            var container = (await JsonNode.ParseAsync(context.Request.Body))!["spec"]!["containers"]![0]!;
            var start = new ProcessStartInfo(SlotwiseProcess.Program, container["args"]!.AsArray().GetValues<string>())
            {
                RedirectStandardOutput = true,
                Environment = { [JobTask.Variable] = $"{container["env"]![0]!["value"]}", ["HOME"] = "/nonexistent" },
            };
            _server.Variables.ToList().ForEach(variable => start.Environment[variable.Key] = variable.Value);
            _pod = Process.Start(start);
        }
        else if (context.Request.Method == "DELETE")
        {
            _pod!.Kill();
            _pod = null;
        }

        await context.Response.WriteAsync(
            """{"metadata": {}, "status": {"containerStatuses": [{"name": "slotwise", "state": {"running": {}}}]}}""");
    }

    static async Task ForwardAsync(HttpContext context)
    {
        if (!int.TryParse($"{context.Request.Query["ports"]}", CultureInfo.InvariantCulture, out var port))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        using var socket = await context.WebSockets.AcceptWebSocketAsync("v4.channel.k8s.io");
        using var pod = new TcpClient("127.0.0.1", port);
        await ForwardingApi.SendAsync(socket, 0, 0, 0);
        await Task.WhenAny(
            ForwardingApi.PassUpAsync(socket, pod.GetStream()), ForwardingApi.PassDownAsync(pod.GetStream(), socket));
    }
}
