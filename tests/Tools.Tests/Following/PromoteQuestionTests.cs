using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.Tools.Tests.Following;

/// <summary>What <c>slotwise promote</c> says and asks before it closes a source.</summary>
[Trait("Needs", "Linux")]
public sealed class PromoteQuestionTests
{
    const string Resource = "/apis/redis.slotwise.dev/v1beta1/namespaces/staging/redisclusters/copy";
    const string Production = """{"address": "orders.shop.svc:6379"}""";
    const string Question = "Make orders.shop.svc:6379 read-only, and promote copy? [y/N]";

    /// <summary>The value of <c>spec.follow.promote</c> that the command has set.</summary>
    string? _ordered;

    [Theory]
    [InlineData("", "y\n", true, "CloseSource")]
    [InlineData("", "YES\n", true, "CloseSource")]
    [InlineData("", "n\n", true, null)]
    [InlineData("", "\n", true, null)]
    [InlineData("--writers-stopped", "n\n", true, null)]
    [InlineData("--yes", "", false, "CloseSource")]
    [InlineData("--detach", "", false, "Detach")]
    [InlineData("--force", "", false, "Force")]
    public async Task On_a_terminal_a_source_is_closed_only_with_consent(
        string option, string typed, bool asks, string? ordered)
    {
        await using var api = await StartAsync(Production);

        var result = await TypeAsync(api, option, typed);

        Assert.True(asks == result.Output.Contains(Question), $"{result}");
        Assert.Equal((ordered, ordered is null ? 1 : 0), (_ordered, result.ExitCode));
    }

    [Fact]
    public async Task An_answer_does_not_hold_for_a_spec_that_has_changed_since_the_question()
    {
        await using var api = await StartAsync(Production);
        var reads = 0;
        api.OnRequest = path =>
        {
            if (path == Resource && ++reads == 2)
            {
                api.Objects[Resource] = Cluster("""{"address": "other:6379"}""", "Streaming", generation: 3);
            }
        };

        var result = await TypeAsync(api, "", "y\n");

        Assert.Contains(Question, result.Output);
        Assert.Equal((null, 1), (_ordered, result.ExitCode));
    }

    [Theory]
    [InlineData(Production, "--accept=x", "source, orders.shop.svc:6379, read-only:")]
    [InlineData("""{"cluster": "orders"}""", "--yes", "source, RedisCluster orders in namespace staging, read-only:")]
    [InlineData(Production, "--writers-stopped", "source, orders.shop.svc:6379, read-only if it allows that")]
    [InlineData("""{"address": "old:6379", "database": 1}""", "--writers-stopped", null)]
    [InlineData(Production, "--detach", null)]
    public async Task A_script_is_not_asked_but_learns_what_will_be_closed(string follow, string option, string? words)
    {
        await using var api = await StartAsync(follow);

        var result =
            await SlotwiseProcess.RunAsync("promote", "copy", option, "-n", "staging", "--kubeconfig", api.Kubeconfig);

        Assert.True(result.ExitCode == 0 && _ordered is not null, $"{result}");
        Assert.Equal(words is not null, result.Errors.Contains(words ?? "read-only"));
    }

    [Fact]
    public async Task Two_ways_at_once_are_refused()
    {
        var result = await SlotwiseProcess.RunAsync("promote", "copy", "--detach", "--force");

        Assert.Contains("exclude each other", result.Errors);
    }

    /// <summary>Runs the command on a pseudo-terminal, whose screen is the result's output.</summary>
    static Task<CommandResult> TypeAsync(ApiServer api, string option, string typed)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the pseudo-terminal comes from util-linux");
        var line = $"'{SlotwiseProcess.Program}' promote copy {option} -n staging --kubeconfig '{api.Kubeconfig}'";
        return Command.RunAsync(
            "script", ["-qefc", line, "/dev/null"], typed, new Dictionary<string, string> { ["TERM"] = "dumb" });
    }

    static string Cluster(string follow, string reason, int generation = 2) => $$"""
        {
          "metadata": {"name": "copy", "namespace": "staging", "generation": {{generation}} },
          "spec": {"shards": 1, "image": "redis", "follow": {{follow}} },
          "status": {"observedGeneration": {{generation}}, "conditions": [{
            "type": "Following", "status": "True", "reason": "{{reason}}", "message": "done",
            "observedGeneration": {{generation}}, "lastTransitionTime": "2027-01-12T09:41:07Z"
          }]}
        }
        """;

    async Task<ApiServer> StartAsync(string follow)
    {
        var api = await ApiServer.StartAsync();
        api.Objects[Resource] = Cluster(follow, "Streaming");
        api.Answer = context => context.Request.Method == "PATCH" ? PromoteAsync(context) : null;
        return api;

        async Task PromoteAsync(HttpContext context)
        {
            _ordered = (string?)(await JsonNode.ParseAsync(context.Request.Body))!["spec"]!["follow"]!["promote"];
            api.Objects[Resource] = Cluster(follow, _ordered == "Detach" ? "Detached" : "Promoted");
            await context.Response.WriteAsync(api.Objects[Resource]);
        }
    }
}
