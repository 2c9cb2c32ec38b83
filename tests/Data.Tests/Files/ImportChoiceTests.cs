using Slotwise.Redis;

namespace Slotwise.Data.Tests.Files;

public sealed class ImportChoiceTests : FilesTest
{
    static readonly byte[] Log = Aof(
        "SET cart:0 0", "SET cart:moved 0", "MOVE cart:moved 2", "SELECT 2", "SET cart:1 1", "SET user:1 1",
        "SET draft 1", "RENAME draft cart:2", "SET other 1", "SWAPDB 1 2", "SELECT 99", "SET stray 1");

    [Fact]
    public async Task A_database_and_patterns_choose_what_arrives_and_the_rest_is_counted()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var name = Put("appendonly.aof", Log);
        await RefusesAsync(cluster, name, "5 keys in database 1, 1 key in database 99", Failure.UnsupportedData);
        Choice = new(null, ["cart:*"]);
        await RefusesAsync(cluster, name, "--database or spec.restoreFrom.database", Failure.UnsupportedData);
        Choice = new(2, null);
        await RefusesAsync(cluster, name, "database 2 has no keys", Failure.NothingChosen);
        Choice = new(1, ["cart:*", "stray"]);
        await RefusesAsync(cluster, name, "\"stray\" matches no key of database 1", Failure.NothingChosen);

        Choice = new(0, null);
        Assert.Equal(6, (await ImportAsync(cluster, name)).LeftBehind);
        Assert.Equal("cart:0", await ListAsync(cluster));

        Choice = new(1, ["cart:*", "user:?"]);
        Assert.Equal(3, (await ImportAsync(cluster, name)).LeftBehind);
        Assert.Equal("cart:1 cart:2 cart:moved user:1", await ListAsync(cluster));
    }

    [Fact(Explicit = true)]
    public async Task The_choice_holds_for_a_file_that_only_a_server_can_read()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 8.8");
        await using var spare =
            await LocalCluster.StartServerAsync("redis 8.8", "--cluster-enabled", "no", "--dir", Store.Root);
        var file = Store.Add(TestStore.Rdb(243, 0, 0, 1, 97, 1, 48, 254, 1, 0, 1, 97, 1, 49, 0, 1, 98, 1, 49));
        var import = new Import(cluster.ListAsync) { Loader = new(spare.Endpoint, Store.Root), Choice = new(1, ["a"]) };

        var result = await import.RunAsync([file], default);

        Assert.Equal((1, 2), (await cluster.CountAsync(), result.LeftBehind));
        Assert.Equal("1", $"{await cluster.RunAsync("GET", "a")}");
    }

    [Fact]
    public async Task Half_a_restore_goes_on_after_another_replay_but_not_with_another_choice()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var name = Put("appendonly.aof", Log);
        Replayers = [];
        await TestStore.FailsAsync(Failure.UnknownFormat, "needs a server", RestoreAsync(database: 1));
        Replayers = ["redis 7.0"];
        await cluster.RunOnAsync(0, "ACL", "SETUSER", "default", "resetkeys", "~cart:*");
        await TestStore.FailsAsync(Failure.ServerRefused, "NOPERM", RestoreAsync(database: 1));
        await cluster.RunOnAsync(0, "ACL", "SETUSER", "default", "allkeys");

        await TestStore.FailsAsync(Failure.SourceChanged, "holds a part", RestoreAsync(database: 0));
        await RestoreAsync(database: 1);

        Assert.Equal(5, await cluster.CountAsync());

        Task RestoreAsync(int database)
        {
            var import = new Import(cluster.ListAsync) { Choice = new KeyChoice(database, null) };
            var source = new RestoreSource(Store.Store, null) { Files = [name], ReplayHosts = Hosts };
            return new Restore(import, source).RunAsync(default);
        }
    }

    static async Task<string> ListAsync(LocalCluster cluster) =>
        string.Join(' ', (await cluster.RunAsync("KEYS", "*")).Items.ToArray().Select(key => $"{key}").Order());
}
