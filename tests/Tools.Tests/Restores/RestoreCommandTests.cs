using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Slotwise.Entities;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Stored;
using Slotwise.Testing;
using Slotwise.Tools.Restores;

namespace Slotwise.Tools.Tests.Restores;

/// <summary>What <c>slotwise restore</c> approves, and what it leaves behind.</summary>
[Trait("Needs", "Linux")]
public sealed class RestoreCommandTests
{
    readonly List<string> _writes = [];
    RedisRestore? _ordered;
    bool _isApproved;
    bool _knowsExcept = true;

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

    [Theory]
    [InlineData(" yes", false, "POST PATCH", "Type yes to go on")]
    [InlineData("y", false, "POST DELETE", "you did not approve. RedisRestore r is deleted")]
    [InlineData(null, false, "POST DELETE", "you did not approve. RedisRestore r is deleted")]
    [InlineData("^C", false, "POST DELETE", "Interrupted: RedisRestore r is deleted")]
    [InlineData("no", true, "POST", "you did not approve. RedisRestore r may go on")]
    [InlineData("^C", true, "POST", "Interrupted: RedisRestore r may go on")]
    public async Task The_prompt_takes_only_yes_and_withdraws_only_what_nobody_has_approved(
        string? answer, bool anotherApproves, string writes, string words)
    {
        using var interrupt = new CancellationTokenSource();
        using var terminal = new TypedAnswer(() =>
        {
            _isApproved = anotherApproves;
            if (answer == "^C")
            {
                interrupt.Cancel();
                return "yes";
            }

            return answer;
        });

        var said = await OrderAsync(RestoreMode.Exact, call => AnswerAsync(call, 0), terminal, interrupt.Token);

        Assert.Contains(words, said);
        Assert.Equal(writes, string.Join(' ', _writes));
    }

    [Theory]
    [InlineData(500, "Completed")]
    [InlineData(403, "RedisRestore r may go on")]
    [InlineData(404, "RedisRestore r was deleted")]
    public async Task An_order_that_never_asks_is_followed_through_a_failed_request(int code, string words)
    {
        var calls = 0;
        _isApproved = true;

        var said = await OrderAsync(RestoreMode.Missing, FailOnceAsync, terminal: null, default);

        Assert.Contains(words, said);
        Assert.Equal(["POST"], _writes);

        Task FailOnceAsync(HttpContext call)
        {
            call.Response.StatusCode = ++calls == 2 ? code : 200;
            return calls == 2 ? Task.CompletedTask : AnswerAsync(call, 0);
        }
    }

    [Theory]
    [InlineData(true, "POST PATCH", "Completed")]
    [InlineData(false, "POST DELETE", "does not confirm spec.except")]
    public async Task Only_an_operator_that_spares_the_keys_gets_the_approval(bool spares, string writes, string words)
    {
        _knowsExcept = spares;
        using var terminal = new TypedAnswer(() => "yes");

        var said = await OrderAsync(RestoreMode.Exact, call => AnswerAsync(call, 0), terminal, default);

        Assert.Contains(words, said);
        Assert.Equal(writes, string.Join(' ', _writes));
    }

    /// <summary>The client does not repeat a request with these codes, so each GET is one of the command.</summary>
    [Theory]
    [InlineData(501, 3, 4, "Completed")]
    [InlineData(501, int.MaxValue, 122, "RedisRestore r may go on")]
    [InlineData(403, int.MaxValue, 1, "RedisRestore r may go on")]
    [InlineData(404, int.MaxValue, 1, "RedisRestore r was deleted")]
    public async Task An_outage_of_the_API_server_is_outlasted_for_a_minute(
        int code, int failures, int expectedReads, string words)
    {
        var time = new FakeTimeProvider();
        var reads = 0;
        _isApproved = true;

        var ordering = OrderAsync(RestoreMode.Exact, FailOrAnswerAsync, terminal: null, default, time);
        while (!ordering.IsCompleted)
        {
            time.FireNext();
            await Task.Delay(1);
        }

        Assert.Contains(words, await ordering);
        Assert.Equal((expectedReads, (expectedReads - 1) * 0.5), (reads, time.Elapsed.TotalSeconds));

        Task FailOrAnswerAsync(HttpContext call)
        {
            if (call.Request.Method != "GET" || ++reads > failures)
            {
                return AnswerAsync(call, 0);
            }

            call.Response.StatusCode = code;
            return Task.CompletedTask;
        }
    }

    [Fact]
    public void Orders_of_one_second_have_different_names_that_fit_a_label()
    {
        var names = Enumerable.Range(0, 2).Select(_ => RestoreCommand.NewName(new('c', 40), default)).ToList();

        Assert.Distinct(names);
        Assert.InRange(names[0].Length, 41, 63);
    }

    static async Task<string> OrderAsync(
        RestoreMode mode,
        Func<HttpContext, Task> answer,
        TextReader? terminal,
        CancellationToken token,
        TimeProvider? time = null)
    {
        await using var server = await ApiServer.StartAsync();
        server.Answer = answer;
        var configuration = KubernetesConfiguration.Load(server.Kubeconfig, null, TimeProvider.System);
        using var api = new KubernetesApi(configuration, TimeProvider.System);
        await using var said = new StringWriter();
        var command = new RedisRestoreRun(api, said, time ?? TimeProvider.System) { Input = terminal };
        var wanted = new RedisRestore
        {
            Metadata = new() { Name = "r", NamespaceProperty = "shop" },
            Spec = new() { Cluster = "orders", From = new() { Id = "latest" }, Mode = mode, Except = ["session:*"] },
        };
        RedisRestoreStatus? status = null;
        var error = await Record.ExceptionAsync(async () => status = await command.RunAsync(wanted, token));
        return $"{said}{status?.State}{error?.Message}";
    }

    async Task AnswerAsync(HttpContext call, long deleted)
    {
        _ordered ??= await JsonSerializer.DeserializeAsync(call.Request.Body, RedisRestore.JsonTypeInfo);
        _writes.AddRange(call.Request.Method == "GET" ? [] : [call.Request.Method]);
        _isApproved |= call.Request.Method == "PATCH";
        var isDone = _ordered!.Spec.DryRun == true || _isApproved;
        var metadata = _isApproved ? _ordered.Metadata.With(RedisRestore.Approve.To("yes-1")) : _ordered.Metadata;
        var status = new RedisRestoreStatus
        {
            Conditions = [new() { Type = "Ready", Status = $"{isDone}", Message = "the counts" }],
            State = isDone ? "Completed" : "AwaitingApproval",
            Approval = isDone ? null : "yes-1",
            Except = _knowsExcept ? _ordered.Spec.Except : null,
            Added = 1,
            Changed = 0,
            Deleted = deleted,
            Kept = 0,
        };
        var restore = _ordered with { Metadata = metadata, Status = status };
        await call.Response.WriteAsync(JsonSerializer.Serialize(restore, RedisRestore.JsonTypeInfo));
    }

    sealed class TypedAnswer(Func<string?> type) : TextReader
    {
        public override string? ReadLine() => type();
    }
}
