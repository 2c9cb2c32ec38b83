namespace Slotwise.Tools.Tests.Following;

[Trait("Needs", "Linux")]
public sealed class PromoteCommandTests
{
    [Theory]
    [InlineData("PromotedByForce", 0)]
    [InlineData("HalfRestored", 1)]
    public async Task A_promotion_succeeds_only_if_clients_can_use_the_cluster(string reason, int exitCode)
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/shop/redisclusters/orders"] = $$"""
            {
              "metadata": {"name": "orders", "namespace": "shop", "generation": 2},
              "spec": {"shards": 1, "image": "redis"},
              "status": {"observedGeneration": 2, "conditions": [{
                "type": "Following", "status": "False", "reason": "{{reason}}", "message": "promoted by force",
                "observedGeneration": 2, "lastTransitionTime": "2027-01-12T09:41:07Z"
              }]}
            }
            """;

        var result = await SlotwiseProcess.RunAsync(
            ["promote", "orders", "--force", "-n", "shop", "--kubeconfig", api.Kubeconfig]);

        Assert.Contains("orders was promoted by force", $"{result}");
        Assert.Equal(exitCode, result.ExitCode);
    }
}
