using Slotwise.Applications;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>How the operator's user finds Lettuce on real servers.</summary>
public sealed class ClientListTests
{
    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task Lettuce_is_found_by_its_handshake_and_the_users_stay_as_they_were(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        var users = await pod.AskAsync(ServerCommands.AclList);
        await using var own = await RedisConnection.ConnectAsync(
            pod.Endpoint, cluster.Operator, ApplicationClientOptions.Default.Connection);
        await Eventually.HoldsAsync("no client is left", async () => await FindsLettuceAsync() ? "one is" : null);

        await using var client = await pod.ConnectAsync();
        await client.ExecuteAsync([new("HELLO", 3), new("CLIENT", "SETINFO", "lib-name", "Lettuce")]);
        Assert.True(await FindsLettuceAsync());

        await client.ExecuteAsync(
            [new("CLIENT", "SETNAME", "shop(SE.Redis-v3.4)"), new("CLIENT", "SETINFO", "lib-name", "SE.Redis")]);
        Assert.False(await FindsLettuceAsync());
        Assert.Equal(users, await pod.AskAsync(ServerCommands.AclList));

        async Task<bool> FindsLettuceAsync() => DetectLettuce.HasLettuce(
            (await own.ExecuteAsync(TemporaryPermissions.Wrap(DetectLettuce.Clients)))[1].ThrowIfError()
                .AsMemory().Span);
    }
}
