using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Images;

public sealed class IncompleteImageTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task An_image_without_a_shell_is_named_and_costs_no_key()
    {
        var cluster = (await CreateNamespaceAsync("incomplete")).Cluster("orders");
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);

        await cluster.ChangeAsync($"\"image\": \"{Entities.RedisClusterMetrics.DefaultImage}\"");
        await cluster.WaitForConditionAsync("Stalled", "ImageIncomplete", "lacks /bin/sh");
        await cluster.ChangeAsync($"\"image\": \"{cluster.Image}\"");
        await cluster.WaitUntilShapedAsync(1, 1, Patience);

        Assert.Equal(100, await cluster.CountKeysAsync());
    }
}
