using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.Tools.Tests.Logs;

/// <summary>The command against an API server with fixed logs. RestartAndLogTests has real ones.</summary>
[Trait("Needs", "Linux")]
public sealed class LogsCommandTests
{
    const string Servers = "slotwise.dev/cluster=orders";
    const string Jobs = "slotwise.dev/job=orders";
    const string Operators = "app.kubernetes.io/name=slotwise";

    const string Resource = """
        {"apiVersion": "redis.slotwise.dev/v1beta1", "kind": "RedisCluster",
         "metadata": {"name": "orders", "namespace": "default"},
         "spec": {"image": "redis:8.8", "shards": 1, "replicasPerShard": 1}}
        """;

    readonly ConcurrentDictionary<string, (string Selector, int Restarts)> _pods = new()
    {
        ["orders-0-0"] = (Servers, 0),
        ["orders-0-1"] = (Servers, 0),
        ["backup-1"] = (Jobs, 0),
        ["slotwise-1"] = (Operators, 0),
    };

    readonly ConcurrentDictionary<string, string> _logs = new()
    {
        ["orders-0-0"] = Line(1, "first") + Line(5, "a \e[2Jclient's text"),
        ["orders-0-1"] = Line(2, "second") + Line(6, ""),
        ["backup-1"] = Line(4, "uploaded"),
        ["slotwise-1"] = Line(3, Json("orders", "default")) + Line(7, Json("carts", "default"))
            + Line(8, Json("orders", "other")) + Line(9, """{"level":"information","message":"leading"}"""),
    };

    volatile string? _exited;

    [Fact]
    public async Task It_merges_servers_Jobs_and_the_operators_lines_about_the_cluster_by_time()
    {
        await using var api = await StartAsync();

        var result = await RunAsync(api);

        var expected = """
            2027-01-12T09:41:01.123Z orders-0-0 first
            2027-01-12T09:41:02.123Z orders-0-1 second
            2027-01-12T09:41:03.123Z slotwise-1 warning: about orders
            2027-01-12T09:41:04.123Z backup-1   uploaded
            2027-01-12T09:41:05.123Z orders-0-0 a  [2Jclient's text
            2027-01-12T09:41:06.123Z orders-0-1

            """;
        Assert.Equal(new SlotwiseResult(0, expected, ""), result);
    }

    [Fact]
    public async Task It_shows_why_a_container_restarted_and_no_line_twice()
    {
        await using var api = await StartAsync();
        _pods["orders-0-0"] = _pods["orders-0-1"] = (Servers, 1);
        _logs["orders-0-0 previous"] = Line(0, "crashed");

        // While a container waits for its restart, both requests give its last run.
        _logs["orders-0-1 previous"] = _logs["orders-0-1"];

        var lines = (await RunAsync(api)).Output.TrimEnd().Split('\n');

        Assert.EndsWith("orders-0-0 crashed", lines[0]);
        Assert.Equal(7, lines.Length);
    }

    [Fact]
    public async Task It_names_a_missing_pod_and_a_missing_permission_and_shows_the_rest()
    {
        await using var api = await StartAsync();
        _pods.TryRemove("orders-0-1", out _);
        api.Refuse = path => path.EndsWith("/slotwise-1/log", StringComparison.Ordinal) ? (403, "Forbidden", "") : null;

        var result = await RunAsync(api);

        Assert.Equal(0, result.ExitCode);
        Assert.Equal(3, result.Output.TrimEnd().Split('\n').Length);
        Assert.Equal(
            "Missing: pod orders-0-1 does not exist\n"
            + "Missing: the logs in namespace system: ask for a role that allows get on pods/log\n",
            result.Errors);
    }

    [Fact]
    public async Task A_node_that_does_not_answer_hides_only_its_own_logs()
    {
        await using var api = await StartAsync();
        api.Answer = context => context.Request.Path.Value!.EndsWith("/orders-0-1/log", StringComparison.Ordinal)
            ? Task.Delay(Timeout.Infinite, context.RequestAborted)
            : AnswerAsync(context);

        var result = await RunAsync(api);

        Assert.Contains("uploaded", result.Output);
        Assert.Equal("Missing: the log of orders-0-1: node node-1 does not answer\n", result.Errors);
    }

    [Fact]
    public async Task It_fails_if_it_can_read_no_log_or_the_cluster_does_not_exist()
    {
        await using var api = await StartAsync();
        api.Refuse = path => path.EndsWith("/pods", StringComparison.Ordinal) ? (403, "Forbidden", "") : null;

        var forbidden = await RunAsync(api);
        var mistyped = await SlotwiseProcess.RunAsync("logs", "oders", "--kubeconfig", api.Kubeconfig);

        Assert.Equal((1, 1), (forbidden.ExitCode, mistyped.ExitCode));
        Assert.Contains("you may not list pods in namespace default", forbidden.Errors);
        Assert.Contains("there is no RedisCluster oders", mistyped.Errors);
    }

    [Fact]
    public async Task Since_leaves_out_older_lines()
    {
        await using var api = await StartAsync();
        _logs.Clear();
        _logs["orders-0-0"] = $"{DateTime.UtcNow.AddMinutes(-91):O} old\n{DateTime.UtcNow.AddMinutes(-89):O} recent\n";

        var result = await RunAsync(api, "--since", "1h30m");

        Assert.Matches("^[^\n]* recent\n$", result.Output);
    }

    [Fact]
    public async Task Following_prints_each_new_line_once_also_of_new_pods()
    {
        await using var api = await StartAsync();
        var reads = 0;
        api.OnRequest = path => reads += path.EndsWith("/backup-2/log", StringComparison.Ordinal) ? 1 : 0;
        _pods.TryRemove("orders-0-1", out _);
        using var process = SlotwiseProcess.Start("logs", "orders", "--follow", "--kubeconfig", api.Kubeconfig);
        await process.WaitForErrorAsync("Missing: pod orders-0-1");

        _logs["orders-0-0"] += Line(11, "later");
        _logs["backup-2"] = Line(12, "last");
        _pods["backup-2"] = (Jobs, 0);

        // This server closes each stream, so the command opens it again.
        await Eventually.HoldsAsync(() => reads >= 3, "the new pod's log was read three times");
        var result = await process.TerminateAsync();

        var texts = result.Output.TrimEnd().Split('\n').Select(line => line.Split(' ')[^1]);
        Assert.Equal(["first", "orders", "uploaded", "text", "later", "last"], texts);
        Assert.Equal("Missing: pod orders-0-1 does not exist\n", result.Errors);
    }

    [Fact]
    public async Task Following_prints_the_last_lines_of_a_Job_that_ends_between_two_reads()
    {
        await using var api = await StartAsync();
        api.Answer = context =>
        {
            var answer = AnswerAsync(context);
            if (context.Request.Path.Value!.EndsWith("/backup-1/log", StringComparison.Ordinal))
            {
                _logs["backup-1"] = Line(4, "uploaded") + Line(11, "done");
                _exited = "backup-1";
            }

            return answer;
        };

        // The command exits at the first line that it writes after grep has exited.
        api.OnRequest = _ => _logs["orders-0-0"] = $"{DateTime.UtcNow.AddYears(100):O} more\n";
        var line = $"'{SlotwiseProcess.Program}' logs orders -f --kubeconfig '{api.Kubeconfig}' | grep -m 1 done";
        var result = await Command.RunAsync("timeout", ["60", "sh", "-c", line]);

        Assert.Equal(0, result.ExitCode);
        Assert.Equal(("2027-01-12T09:41:11.123Z backup-1   done", ""), (result.Output.Trim(), result.Errors));
    }

    static string Line(int second, string text) => $"2027-01-12T09:41:{second:00}.123456789Z {text}\n";

    static string Json(string name, string ns) =>
        $$"""{"level":"warning","message":"about {{name}}","name":"{{name}}","namespace":"{{ns}}"}""";

    static Task<SlotwiseResult> RunAsync(ApiServer api, params string[] options) =>
        SlotwiseProcess.RunAsync(["logs", "orders", "--kubeconfig", api.Kubeconfig, .. options]);

    JsonNode Pod(string name, string selector, int restarts) => JsonNode.Parse($$"""
        {"metadata": {"name": "{{name}}", "uid": "{{name}}",
                      "namespace": "{{(selector == Operators ? "system" : "default")}}"},
         "spec": {"nodeName": "node-1", "containers": [{"name": "proxy"}, {"name": "redis", "args": ["run"]}]},
         "status": {"phase": "Running",
                    "containerStatuses": [{"name": "redis", "restartCount": {{restarts}},
                                           "state": {"{{(name == _exited ? "terminated" : "running")}}": {} } }]} }
        """)!;

    async Task<ApiServer> StartAsync()
    {
        var api = await ApiServer.StartAsync();
        api.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters/orders"] = Resource;
        api.Answer = AnswerAsync;
        return api;
    }

    Task? AnswerAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var pods = _pods.Where(pod => pod.Value.Selector == query["labelSelector"])
            .Select(pod => Pod(pod.Key, pod.Value.Selector, pod.Value.Restarts));
        return context.Request.Path.Value!.Split('/') switch
        {
            [.., "pods"] => context.Response.WriteAsync(
                $$"""{"metadata": {"resourceVersion": "1"}, "items": [{{string.Join(',', pods)}}]}"""),
            [.., var pod, "log"] => context.Response.WriteAsync(
                _logs.GetValueOrDefault(query["previous"] == "true" ? $"{pod} previous" : pod, "")),
            _ => null,
        };
    }
}
