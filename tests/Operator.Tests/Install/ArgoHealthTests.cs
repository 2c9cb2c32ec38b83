using System.Text.Json.Nodes;

namespace Slotwise.Operator.Tests.Install;

[Trait("Needs", "Linux")]
public sealed class ArgoHealthTests
{
    /// <summary>A condition is given as TYPE=STATUS:REASON, which is its message too.</summary>
    [Theory]
    [InlineData(2, "Ready=True:Ready Stalled=False:NotStalled Reconciling=False:Settled", "Healthy", "Ready=True")]
    [InlineData(1, "Ready=True:Ready Stalled=False:NotStalled Reconciling=False:Settled", "Progressing", "has not looked")]
    [InlineData(1, "Ready=True:Ready Stalled=True:InvalidSpec Reconciling=False:Settled", "Progressing", "has not looked")]
    [InlineData(-1, "", "Progressing", "has not looked")]
    [InlineData(2, "", "Progressing", "")]
    [InlineData(2, "Ready=False:Forming Stalled=False:NotStalled Reconciling=True:Working", "Progressing", "Working")]
    [InlineData(2, "Ready=True:Ready Stalled=False:NotStalled Reconciling=True:Working", "Progressing", "Working")]
    [InlineData(2, "Ready=False:NotReady Stalled=False:NotStalled Reconciling=False:Settled", "Progressing", "NotReady")]
    [InlineData(2, "Ready=True:Ready Stalled=True:InvalidSpec Reconciling=False:Settled", "Degraded", "InvalidSpec")]
    [InlineData(2, "Ready=False:QuorumLost Reconciling=True:Working Stalled=True:QuorumLost", "Degraded", "Stalled=True")]
    [InlineData(2, "Ready=True:Ready Stalled=False:NotStalled Reconciling=False:Paused", "Suspended", "Paused")]
    [InlineData(2, "Ready=True:Ready Stalled=False:NotStalled Reconciling=False:UpdatePaused", "Suspended", "UpdatePaused")]
    [InlineData(2, "Ready=False:Running Reconciling=True:Running", "Progressing", "Running", "RedisBackup")]
    [InlineData(2, "Ready=True:Completed", "Healthy", "Completed", "RedisBackup")]
    [InlineData(2, "Ready=False:WrongKey Stalled=True:WrongKey", "Degraded", "WrongKey", "RedisBackup")]
    [InlineData(2, "Ready=False:AwaitingApproval", "Suspended", "AwaitingApproval", "RedisRestore")]
    [InlineData(2, "Ready=True:Completed", "Healthy", "Completed", "RedisRestore")]
    [InlineData(2, "Ready=False:BadFile Stalled=True:BadFile", "Degraded", "BadFile", "RedisRestore")]
    public async Task Health_follows_the_conditions_of_generation_2(
        int observed, string conditions, string status, string message, string kind = "RedisCluster")
    {
        var resource = Resource(kind);
        resource["status"] = new JsonObject { ["observedGeneration"] = observed, ["conditions"] = new JsonArray() };
        foreach (var condition in conditions.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = condition.Split('=', ':');
            resource["status"]!["conditions"]!.AsArray().Add(new JsonObject { ["type"] = parts[0], ["status"] = parts[1], ["reason"] = parts[2], ["message"] = condition });
        }

        var health = await ArgoHealth.OfAsync(resource);

        Assert.Equal(status, health.Status);
        Assert.Contains(message, health.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RedisCluster")]
    [InlineData("RedisBackup")]
    [InlineData("RedisRestore")]
    public async Task A_resource_without_a_status_is_progressing(string kind) =>
        Assert.Equal("Progressing", (await ArgoHealth.OfAsync(Resource(kind))).Status);

    static JsonNode Resource(string kind) => JsonNode.Parse(
        $$"""{"apiVersion": "redis.slotwise.dev/v1beta1", "kind": "{{kind}}", "metadata": {"generation": 2} }""")!;
}
