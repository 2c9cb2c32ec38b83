using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Slotwise.Entities;

namespace Slotwise.Operator.Tests.Backups;

/// <summary>What <c>slotwise restore</c> approves without a terminal.</summary>
public sealed class RestoreCommandTests
{
    readonly List<string> _writes = [];
    RedisRestore? _ordered;

    [Theory]
    [InlineData("--keys a* --keys b*", 0, 0, "POST PATCH", "the counts")]
    [InlineData("--mode Exact --yes -o json", 1, 0, "POST PATCH", "\"state\":\"Completed\"", Explicit = true)]
    [InlineData("--mode Exact --yes", 2, 1, "POST", "more keys than its source has")]
    [InlineData("--mode Exact", 0, 1, "POST", "slotwise.dev/approve-restore=yes-1")]
    [InlineData("--mode Exact --dry-run", 0, 0, "POST DELETE", "the counts", Explicit = true)]
    [InlineData("--keys a --slots 1", 0, 1, "", "cannot be combined", Explicit = true)]
    [InlineData("--mode Exact --yes --keys", 0, 1, "", "--keys", Explicit = true)]
    public async Task Only_what_the_user_has_agreed_to_is_approved(
        string options, long deleted, int exitCode, string writes, string words)
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/shop/redisclusters/orders"] =
            """{"metadata": {}, "spec": {"shards": 1, "image": "redis"} }""";
        api.Answer = call => call.Request.Path.Value!.Contains("redisrestores") ? AnswerAsync(call, deleted) : null;

        var result = await SlotwiseProcess.RunAsync(
            ["restore", "orders", "-n", "shop", "--kubeconfig", api.Kubeconfig, .. options.Split(' ')]);

        Assert.Contains(words, $"{result}");
        Assert.Equal((exitCode, writes), (result.ExitCode, string.Join(' ', _writes)));
    }

    async Task AnswerAsync(HttpContext call, long deleted)
    {
        _ordered ??= await JsonSerializer.DeserializeAsync(call.Request.Body, RedisRestore.JsonTypeInfo);
        _writes.AddRange(call.Request.Method == "GET" ? [] : [call.Request.Method]);
        var isDone = _ordered!.Spec.DryRun == true || _writes.Contains("PATCH");
        var status = new RedisRestoreStatus
        {
            Conditions = [new() { Type = "Ready", Status = $"{isDone}", Message = "the counts" }],
            State = isDone ? "Completed" : "AwaitingApproval",
            Approval = isDone ? null : "yes-1",
            Added = 1,
            Changed = 0,
            Deleted = deleted,
            Kept = 0,
        };
        var json = JsonSerializer.Serialize(_ordered with { Status = status }, RedisRestore.JsonTypeInfo);
        await call.Response.WriteAsync(json);
    }
}
