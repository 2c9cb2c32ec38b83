using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Slotwise.Data;
using Slotwise.Data.Files;
using Slotwise.Data.Replays;
using Slotwise.Data.Stores;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Tools.Backups;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Tools.Tests.Backups;

[Trait("Needs", "Linux")]
public sealed class ImportCommandTests : IDisposable
{
    const string Pods = "/api/v1/namespaces/default/pods";

    /// <summary>The keys a, b and c in database 1. They need several messages of a WebSocket.</summary>
    static readonly string Log = "*2\r\n$6\r\nSELECT\r\n$1\r\n1\r\n" + string.Concat(
        "abc".Select(key => $"*3\r\n$3\r\nSET\r\n$1\r\n{key}\r\n$100000\r\n{new string(key, 100_000)}\r\n"));

    readonly LoaderScript _loader = new();
    JsonNode? _pod;
    bool _isPodDeleted;

    public void Dispose() => _loader.Dispose();

    [Fact(Explicit = true)]
    public async Task A_terminal_without_a_server_replays_standard_input_in_a_pod()
    {
        await using var cluster = await FormedCluster.StartAsync(masters: 1);
        await using var server = await cluster[0].ConnectAsync();
        var address = $"127.69.{cluster[0].Endpoint.Port / 256}.{cluster[0].Endpoint.Port % 256}";
        (await server.ExecuteAsync(new RedisCommand("CONFIG", "SET", "bind", address, "port", 6379))).ThrowIfError();
        await using var api = await ApiServer.StartAsync();
        api.Answer = Answer;
        api.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters/orders"] = """
            {"metadata": {"name": "orders", "namespace": "default", "uid": "1"},
             "spec": {"shards": 3, "image": "valkey:9", "resources": {"limits": {"memory": "1Gi"}}}}
            """;
        api.Objects[Pods] =
            $$"""{"items": [{"metadata": {"name": "orders-0-0"}, "status": {"podIP": "{{address}}"} }]}""";

        var result = await Command.RunAsync(
            Path.Combine(AppContext.BaseDirectory, "slotwise"),
            ["import", "orders", "--keys", "a", "--keys", "b", "-", "--database", "1"],
            Log,
            new Dictionary<string, string> { ["KUBECONFIG"] = api.Kubeconfig, ["PATH"] = "" });

        Assert.True(result.ExitCode == 0, $"{result}");
        Assert.Matches("^imported 2 keys .*, 1 stayed behind\n$", result.Output);
        Assert.Equal(new string('b', 100_000), (await server.ExecuteAsync(new RedisCommand("GET", "b"))).AsText());
        Assert.True(_isPodDeleted);
        var resources = _pod!["spec"]!["containers"]![0]!["resources"]!;
        Assert.Equal($"1Gi {3L << 30}", $"{resources["requests"]!["memory"]} {resources["limits"]!["memory"]}");
    }

    [Fact]
    public void The_second_container_of_a_Job_replays()
    {
        _loader.Start(File.ReadAllText($"{Repository.Root}/src/Reconcilers/Scripts/loader.sh"));
        using var input = new InputFiles(null, new TransferProgress(), default);
        input.Add(new MemoryStream(Encoding.ASCII.GetBytes(Log)), "log");

        var dump = Assert.Single(input.Finish([new SidecarHost(_loader.Volume)]));

        Assert.InRange(dump.Stored.Size, 300_000, 301_000);
    }

    [Theory]
    [InlineData("s3://bucket/old/dump.rdb", "dump.rdb")]
    [InlineData("azure://bucket/old/", "old/dump.rdb")]
    [InlineData("s3://bucket", "old/dump.rdb")]
    public void A_URL_leads_to_its_store(string url, string found)
    {
        File.WriteAllText($"{Directory.CreateDirectory($"{_loader.Volume}/bucket/old")}/dump.rdb", "REDIS0010.");
        using var input = new InputFiles(null, new TransferProgress(), default);
        using var sources =
            new ImportSources(".", place => new StoreAddress($"{_loader.Volume}/{place.Split("://")[1]}").Open());

        sources.AddTo(input, url);

        Assert.Equal(found, Assert.Single(input.Finish([])).Stored.Name);
        var refusal = Assert.Throws<UserErrorException>(() => sources.AddTo(input, url.Replace("//", "//id:hunter2@")));
        Assert.DoesNotContain("hunter2", refusal.Message);
        refusal = Assert.Throws<UserErrorException>(() => sources.AddTo(input, $"{url}?sig=hunter2"));
        Assert.DoesNotContain("hunter2", refusal.Message);
    }

    static async Task PassInputAsync(WebSocket socket, Stream input)
    {
        var buffer = new byte[1 << 16];
        for (var header = 1; await socket.ReceiveAsync(buffer, default) is { CloseStatus: null } part;)
        {
            await input.WriteAsync(buffer.AsMemory(header..part.Count));
            header = part.EndOfMessage ? 1 : 0;
        }
    }

    Task? Answer(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        _isPodDeleted |= context.Request.Method == "DELETE";
        return context.Request.Method == "POST" ? CreatePodAsync(context)
            : path.EndsWith("/exec", StringComparison.Ordinal) ? ExecuteAsync(context)
            : path.StartsWith($"{Pods}/", StringComparison.Ordinal) ? context.Response.WriteAsync($"{_pod}")
            : null;
    }

    async Task CreatePodAsync(HttpContext context)
    {
        _pod = (await JsonNode.ParseAsync(context.Request.Body))!;
        _pod["status"] = JsonNode.Parse("""{"containerStatuses": [{"name": "loader", "state": {"running": {}}}]}""");
        _loader.Start($"{_pod["spec"]!["containers"]![0]!["args"]![0]}".Replace("$$", "$"));
        await context.Response.WriteAsync($"{_pod}");
    }

    /// <summary>As a container runtime does: an empty message, the output, and the status.</summary>
    async Task ExecuteAsync(HttpContext context)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync("v4.channel.k8s.io");
        var shell = _loader.Start(context.Request.Query["command"][2]!);
        var passing = PassInputAsync(socket, shell.StandardInput.BaseStream);
        using var output = new MemoryStream();
        await shell.StandardOutput.BaseStream.CopyToAsync(output);
        await shell.WaitForExitAsync();
        var status = Encoding.ASCII.GetBytes($$"""{"status":"{{(shell.ExitCode == 0 ? "Success" : "Failure")}}"}""");
        foreach (var message in (byte[][])[[1], [1, .. output.ToArray()], [3, .. status]])
        {
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, default);
        }

        await Task.WhenAny(passing);
    }
}
