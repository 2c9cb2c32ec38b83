namespace Slotwise.Tools.Tests.Failover;

/// <summary>What the command refuses. FailoverRunTests of the simulation has servers and an operator.</summary>
[Trait("Needs", "Linux")]
public sealed class FailoverCommandTests
{
    [Theory]
    [InlineData("\"paused\": true", "orders is paused: set spec.paused to false")]
    [InlineData("\"replicasPerShard\": 0", "orders has no replicas: raise spec.replicasPerShard")]
    [InlineData("\"replicasPerShard\": 1", "orders has no pod \"orders-7-1\": name a replica that slotwise status")]
    public async Task What_cannot_work_is_one_line_with_the_remedy(string field, string words)
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters/orders"] = $$"""
            {"metadata": {"name": "orders", "namespace": "default", "uid": "1"},
             "spec": {"shards": 1, "image": "redis:7.0", {{field}} } }
            """;

        var result = await SlotwiseProcess.RunAsync("failover", "orders", "orders-7-1", "--kubeconfig", api.Kubeconfig);

        Assert.Contains(words, Assert.Single(result.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
    }
}
