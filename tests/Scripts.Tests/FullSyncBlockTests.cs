using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

public sealed class FullSyncBlockTests
{
    public static TheoryData<string, string, string> Images => ScriptedCluster.Images;

    /// <summary>The spec's directives would each end the hold. The last step shows what the hold prevents.</summary>
    [Theory]
    [MemberData(nameof(Images))]
    public async Task A_replica_that_was_silent_keeps_its_keys_beside_a_new_node_at_its_masters_Service(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, product, version, 1, 1, ("repl-diskless-sync", "no"), ("repl-diskless-sync-max-replicas", "1"));
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await cluster.WriteAsync(master, 10);
        await cluster.GiveServiceAsync(master);
        cluster.Name(master.Name);

        await master.KillAsync();
        File.Delete(Path.Combine(master.Data, "nodes.conf"));
        File.Delete(Path.Combine(master.Data, "dump.rdb"));
        await master.StartAsync();
        await Eventually.HoldsAsync("the replica asks for a copy", async () =>
            (await master.AskAsync(ServerCommands.Info("replication"))).Replicas.Count > 0 ? null : master.ReadLog());
        await Task.Delay(TimeSpan.FromSeconds(2.5));
        Assert.Equal(10, await replica.KeysAsync());

        await master.AskAsync(ServerCommands.ConfigSet(FullSyncBlock.DelayDirective, "0"));
        await Eventually.HoldsAsync("the replica copies", async () => await replica.KeysAsync() == 0 ? null : "no");
    }
}
