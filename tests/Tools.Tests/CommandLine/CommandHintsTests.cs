using System.Text.RegularExpressions;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Tools.Tests.CommandLine;

/// <summary>A suggested command reaches the same API server as the command that printed it.</summary>
[Trait("Needs", "Linux")]
public sealed class CommandHintsTests
{
    [Theory]
    [InlineData("failover orders orders-7-1", "slotwise status orders -n shop")]
    [InlineData("replace orders orders-7-1", "slotwise status orders -n shop")]
    [InlineData("restart orders", "slotwise status orders -n shop")]
    [InlineData("promote orders", "slotwise status orders -n shop")]
    [InlineData("status other", "--all-namespaces")]
    [InlineData("doctor orders", "kubectl get pods -A")]
    [InlineData("doctor orders -o json", "kubectl get pods -A")]
    public async Task Every_printed_hint_has_the_given_kubeconfig_and_context(string arguments, string hint)
    {
        await using var api = await ApiServer.StartAsync();
        var observed = arguments.StartsWith("doctor", StringComparison.Ordinal) ? 1 : 2;
        api.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/shop/redisclusters/orders"] = $$"""
            {
              "metadata": {"name": "orders", "namespace": "shop", "uid": "1", "generation": 2},
              "spec": {"shards": 1, "image": "redis:7.0", "follow": {"address": "redis://old:6379"} },
              "status": {"observedGeneration": {{observed}} }
            }
            """;

        var result = await SlotwiseProcess.RunAsync(
            [.. arguments.Split(' '), "-n", "shop", "--context", "test", "--kubeconfig", api.Kubeconfig]);

        var printed = Regex.Matches(result.Output + result.Errors, $"{hint}.*");
        Assert.True(printed.Count > 0, $"{result}");
        Assert.All(
            printed, line => Assert.StartsWith($"{hint} --kubeconfig {api.Kubeconfig} --context test", line.Value));
    }

    /// <param name="template">A message in which <c>^</c> marks where the options belong.</param>
    [Theory]
    [InlineData("see slotwise status a -n my-shop^. Or run kubectl annotate pod a-0-1 -n my-shop^ replace-")]
    [InlineData("run kubectl delete pvc a -n shop^ --wait=false && kubectl delete pod a -n shop^")]
    [InlineData("promote it with kubectl exec -n shop^ a-0-1 -- redis-cli cluster failover")]
    [InlineData("see slotwise status a -n\n  shop^")]
    [InlineData("apply config/crd first (kubectl apply^ -f config/crd)")]
    [InlineData("run kubectl taint nodes^ one node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")]
    [InlineData("slotwise cli a -n shop^ -- HSCAN 'job:ls -A -n 5' 0 COUNT 100, or slotwise top a -n shop^")]
    [InlineData("redis-cli -n 1 is not supported")]
    public void The_options_are_quoted_and_added_once_to_each_command(string template)
    {
        var message = template.Replace("^", "");

        Assert.Equal(
            template.Replace("^", @" --context 'Bob'\''s $1'"),
            CommandHints.AddContext(message, ["--context", "Bob's $1"]));
        Assert.Equal(message, CommandHints.AddContext(message, []));
    }
}
