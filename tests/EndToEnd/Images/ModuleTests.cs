using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Images;

/// <summary>Images laid out as redis:8 and valkey-bundle, with the modules of build/cluster/module.c.</summary>
public sealed class ModuleTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Redis = "localhost/modules/redis:8.8";
    const string Bundle = "localhost/modules/valkey-bundle:9.1";
    const string Tally = "/usr/local/lib/redis/modules/tally.so";
    const string FromImage = "modules: {fromImage: true}";
    const string Storage = "storage: {size: 1Gi}";
    const int Counters = 200;

    [Fact]
    public async Task Modules_come_and_go_and_no_master_takes_a_value_that_another_server_cannot_load()
    {
        const string User =
            "users: [{name: app, rules: '~* +@tally +tally.get', passwordSecrets: [{name: app, key: password}]}]";
        var cluster = await StartAsync(Redis, 2, 1, Storage);
        await Kubernetes.KubectlAsync(
            "create", "secret", "generic", "app", "-n", cluster.Namespace, "--from-literal=password=secret");
        await cluster.WriteKeysAsync(100);
        Assert.Contains(await cluster.EventsAsync(), line => line.Contains("search.so, tally.so): set spec.modules"));
        var doctor = await Kubernetes.SlotwiseAsync("doctor", cluster.Name, "-n", cluster.Namespace);
        Assert.Contains("spec.modules.fromImage", doctor.Output);

        Assert.Equal(4, CountReplaced(await PlanAsync(cluster, 2, 1, Storage, FromImage, User)));
        await cluster.ApplyAsync(2, 1, Storage, FromImage, User);
        await EventuallyAsync("a master takes a value", async () => await TryAddAsync(cluster) ? null : "none does");
        Assert.Equal(4, await CountServersWithAsync(cluster, "tally"));
        await SettleAsync(cluster, 2, 1);
        Assert.Equal(["OK", "1", "1"], await SendAsync(cluster, ["AUTH app secret", "TALLY.ADD a", "TALLY.GET a"]));
        Assert.DoesNotContain(await cluster.EventsAsync(), line => line.Contains("BadUser"));

        var processes = await cluster.ProcessesAsync();
        await cluster.ApplyAsync(2, 1, Storage, User);
        await cluster.WaitForConditionAsync("Stalled", "ModuleInUse", "spec.users[app].rules");
        Assert.Contains("tally-cnt", await PlanAsync(cluster, 2, 1, Storage));
        await cluster.ApplyAsync(2, 1, Storage);
        await cluster.WaitForConditionAsync("Stalled", "ModuleInUse", "tally-cnt");
        Assert.Equal(["2"], await SendAsync(cluster, ["TALLY.ADD a"]));
        Assert.Equal(processes, await cluster.ProcessesAsync());

        await cluster.ApplyAsync(2, 1, Storage, FromImage);
        await SendAsync(cluster, ["DEL a", "DEL {a}tried", "DEL {b}tried"]);
        await SettleAsync(cluster, 2, 1);
        Assert.Equal(4, CountReplaced(await PlanAsync(cluster, 2, 1, Storage)));
        await cluster.ApplyAsync(2, 1, Storage);
        await EventuallyAsync("a pod ends", async () =>
            await CountServersWithAsync(cluster, "tally") < 4 ? null : "none does");
        Assert.False(await TryAddAsync(cluster));

        // The master of shard 0 comes back from the new template, with the module's commands in its file.
        await Kubernetes.KubectlAsync(
            "delete", "pods", "-n", cluster.Namespace, "-l", cluster.Selector, "--grace-period=1");
        await EventuallyAsync("pods are back", async () =>
            await CountServersWithAsync(cluster, "vectorset") == 4 ? null : "not all");
        Assert.False(await TryAddAsync(cluster));
        await SettleAsync(cluster, 2, 1);
        Assert.Equal((0, 100), (await CountServersWithAsync(cluster, "tally"), await cluster.CountKeysAsync()));
    }

    [Fact]
    public async Task Wrong_modules_cost_one_replica_and_a_correction_gets_through()
    {
        var cluster = await StartAsync(Redis, 1, 1);
        await cluster.WriteKeysAsync(100);
        (string Entry, string Reason, string Words)[] mistakes =
        [
            ($"path: {Tally}, args: ['$(POD_IP)']", "InvalidSpec", "spec.modules.load[0].args[0]"),
            ("path: /opt/absent.so", "BadModule", "/opt/absent.so does not exist"),
            ("path: /opt/foreign.so", "BadModule", "/opt/foreign.so does not export"),
            ($"path: {Tally}, args: [many]", "BadModule", "initialization failed"),
        ];
        foreach (var (entry, reason, words) in mistakes)
        {
            await cluster.ApplyAsync(1, 1, Load(entry));
            await cluster.WaitForConditionAsync("Stalled", reason, words);
            Assert.Contains("value:7\n", await AskEachAsync(cluster, "GET key:7\n"));
        }

        await cluster.ApplyAsync(1, 1, Load($"path: {Tally}, args: ['40', aux]"));
        await SettleAsync(cluster, 1, 1);

        // With "aux" no dump loads without the module, which only the first replica can find out.
        await cluster.ApplyAsync(1, 1);
        await EventuallyAsync("the replica ends", async () =>
            $"{(await cluster.ConditionsAsync())["Stalled"]}" is var said && said.Contains("AUX") ? null : said);
        await cluster.ApplyAsync(1, 1, Load($"path: {Tally}, args: ['40', aux]"));
        await SettleAsync(cluster, 1, 1);
        Assert.Equal(["40"], await SendAsync(cluster, ["TALLY.ADD a"]));
        Assert.Equal(101, await cluster.CountKeysAsync());
    }

    [Theory]
    [InlineData(Redis)]
    [InlineData(Bundle)]
    public async Task Slots_move_with_the_keys_of_modules_unless_indexes_would_stay_behind(string image)
    {
        var cluster = await StartAsync(image, 1, 0, FromImage);
        var keys = Enumerable.Range(0, Counters).ToList();
        await SendAsync(cluster, ["SEARCH.INDEX 1", .. keys.Select(key => $"TALLY.ADD {key}")]);

        Assert.Equal(image == Bundle, (await PlanAsync(cluster, 2, 0, FromImage)).Contains("WouldLoseIndexes"));
        await cluster.ApplyAsync(2, 0, FromImage);
        if (image == Bundle)
        {
            await cluster.WaitForConditionAsync("Stalled", "WouldLoseIndexes", "--use-coordinator");
            await cluster.CliAsync(["-h", (await cluster.AddressesAsync())[1], "SEARCH.INDEX", "2"]);
            await cluster.WaitForConditionAsync("Stalled", "WouldLoseIndexes", "missing index is 1");
            Assert.Contains("0\n", await cluster.AskAllAsync("DBSIZE"));
            await cluster.AskAllAsync("SEARCH.INDEX", "1");
        }

        await SettleAsync(cluster, 2, 0);
        await cluster.ApplyAsync(2, 0, "modules: {fromImage: true, load: [{path: /opt/absent.so}]}");
        await cluster.WaitForConditionAsync("Stalled", "ModuleNeedsReplica", "first to try");
        await cluster.ApplyAsync(2, 0);
        await cluster.WaitForConditionAsync("Stalled", "ModuleNeedsReplica", "servers keep");
        Assert.DoesNotContain("0\n", await cluster.AskAllAsync("DBSIZE"));
        Assert.Equal(keys.Select(_ => "1"), await SendAsync(cluster, keys.Select(key => $"TALLY.GET {key}")));
        Assert.Contains("26673", await Kubernetes.KubectlAsync("get", "netpol", "-n", cluster.Namespace, "-o", "yaml"));
    }

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task One_module_goes_while_another_keeps_its_keys()
    {
        const string Path = "path: /usr/lib/valkey/tally.so";
        var cluster = await StartAsync(Bundle, 1, 1, FromImage);
        await cluster.WriteKeysAsync(5000);
        await SendAsync(cluster, ["TALLY.ADD a"]);
        await cluster.AskAllAsync("SEARCH.INDEX", "1");

        await cluster.ApplyAsync(1, 1, Load(Path));
        await cluster.WaitForConditionAsync("Stalled", "ModuleInUse", "FT.DROPINDEX");
        await cluster.AskAllAsync("SEARCH.INDEX", "0");
        await cluster.WaitForConditionAsync("Stalled", "ModuleInUse", "dataTypes");
        await cluster.ApplyAsync(1, 1, Load($"{Path}, dataTypes: [tally-cnt]"));
        await SettleAsync(cluster, 1, 1);

        Assert.Equal(0, await CountServersWithAsync(cluster, "search"));
        Assert.Equal(["2"], await SendAsync(cluster, ["TALLY.ADD a"]));
    }

    [Theory]
    [InlineData(Redis, "shards")]
    [InlineData(Bundle, "autoscaling")]
    public async Task No_slot_moves_while_a_time_series_would_lose_its_rule(string image, string field)
    {
        var cluster =
            await StartAsync(image, 1, 0, Load("path: /opt/timeseries.so"), "resources: {limits: {memory: 1Gi}}");
        await SendAsync(cluster, ["TIMESERIES.ADD a", "TIMESERIES.ADD b", "TS.CREATERULE a", "TS.CREATERULE b"]);

        await cluster.ChangeAsync($"\"{field}\": {(field == "shards" ? "2" : """{"minShards": 2, "maxShards": 3}""")}");

        await cluster.WaitForConditionAsync("Stalled", "WouldLoseRules", "TS.DELETERULE");
        Assert.Equal(["rules", "hourly", "rules", "hourly"], await SendAsync(cluster, ["TS.INFO a", "TS.INFO b"]));
        await SendAsync(cluster, ["TS.DELETERULE a", "TS.DELETERULE b"]);
        await SettleAsync(cluster, 2, 0);
        Assert.Equal(["1\n", "1\n"], await cluster.AskAllAsync("DBSIZE"));
    }

    [Theory]
    [InlineData(Redis)]
    [InlineData(Bundle)]
    public async Task A_slot_moves_with_pending_entries_whose_messages_were_deleted(string image)
    {
        var cluster = await StartAsync(image, 1, 0);
        await SendAsync(cluster, "ab".SelectMany(key => new[]
        {
            $"EVAL \"for i = 1, 2000 do redis.call('xadd', KEYS[1], i, 'f', 'v') end\" 1 {key}",
            $"XGROUP CREATE {key} g 0", $"XREADGROUP GROUP g c COUNT 3 STREAMS {key} >", $"XDEL {key} 2",
        }));

        await cluster.ApplyAsync(2, 0);

        await SettleAsync(cluster, 2, 0);
        Assert.Equal(["1\n", "1\n"], await cluster.AskAllAsync("DBSIZE"));
        Assert.Equal(["3", "3"], await SendAsync(cluster, ["XACK a g 1 2 3", "XACK b g 1 2 3"]));
    }

    [Fact]
    public async Task A_standby_serves_the_reads_of_modules_builds_indexes_and_tells_of_lost_rules()
    {
        const string Modules = "modules: {fromImage: true, load: [{path: /opt/timeseries.so}]}";
        var source = await StartAsync(Redis, 1, 0, Modules);
        await SendAsync(source, ["TALLY.ADD a", "VADD v VALUES 2 1 1 one", "TIMESERIES.ADD t", "TS.CREATERULE t"]);
        await SendAsync(source, ["FT.CREATE 1", "ACL SETUSER reader on >secret ~* +@all -psync"]);
        await Kubernetes.KubectlAsync(
            "create", "secret", "generic", "reader", "-n", source.Namespace, "--from-literal=password=secret");
        var standby = source with { Name = "standby" };

        await standby.ApplyAsync(
            1, 0, Modules, "follow: {cluster: orders, user: reader, passwordSecret: {name: reader}}");

        await standby.WaitForConditionAsync("Promotable", "FindingsOpen", "TS.CREATERULE");
        await standby.WaitForConditionAsync("Promotable", "FindingsOpen", "FT.CREATE");
        await SettleAsync(standby, 1, 0);
        Assert.Equal(["1", "one", "1"], await SendAsync(standby, ["TALLY.GET a", "VSIM v ELE one", "FT.CREATE 1"]));
        var refusals = await SendAsync(
            standby, ["TALLY.ADD a", "VREM v one", "TS.DELETERULE t", "EVAL \"redis.call('VREM', 'v', 'one')\" 1 v"]);
        Assert.Equal(4, refusals.Count(line => line.Contains("no permissions")));
    }

    [Fact]
    public async Task Vector_sets_are_read_only_too_without_spec_modules_and_after_a_restart_without_the_operator()
    {
        var cluster = await StartAsync(Redis, 1, 0, Storage);
        await SendAsync(cluster, ["VADD v VALUES 2 1 1 one"]);

        await cluster.ChangeAsync("\"readOnly\": true");
        await cluster.WaitForConditionAsync("ReadOnly", "Requested");
        await AssertAsync("VSIM v ELE one", "one");

        await cluster.ChangeAsync("\"paused\": true");
        await Kubernetes.KubectlAsync("delete", "pod/orders-0-0", "-n", cluster.Namespace);
        await AssertAsync("EXISTS v", "1");
        await cluster.ChangeAsync("\"paused\": false");
        await AssertAsync("VSIM v ELE one", "one");

        async Task AssertAsync(string read, string answer)
        {
            await EventuallyAsync($"{read} is served", async () =>
                await AskEachAsync(cluster, $"{read}\n") is [var said] && said == $"{answer}\n" ? null : "it is not");
            Assert.StartsWith("NOPERM", Assert.Single(await SendAsync(cluster, ["VREM v one"])));
        }
    }

    static string Load(string entry) => $"modules: {{load: [{{{entry}}}]}}";

    static int CountReplaced(string plan) => plan.Split("replace pod ").Length - 1;

    /// <summary>Whether the master of one of two shards takes a value of the module.</summary>
    static async Task<bool> TryAddAsync(TestCluster cluster) =>
        (await AskEachAsync(cluster, "TALLY.ADD {a}tried\nTALLY.ADD {b}tried\n"))
        .Any(replies => replies.Split('\n').Any(reply => int.TryParse(reply, out _)));

    static async Task<int> CountServersWithAsync(TestCluster cluster, string module) =>
        (await AskEachAsync(cluster, "MODULE LIST\n")).Count(list => list.Split('\n').Contains(module));

    static async Task<string[]> AskEachAsync(TestCluster cluster, string commands) =>
        await Task.WhenAll((await cluster.AddressesAsync()).Where(address => !string.IsNullOrEmpty(address))
            .Select(async address => (await cluster.CliAsync(["-h", address], commands, seconds: 2)).Output));

    /// <summary>Sends commands as a client that follows redirections, beginning at the master of the key a.</summary>
    static async Task<string[]> SendAsync(TestCluster cluster, IEnumerable<string> commands)
    {
        var input = string.Concat(commands.Prepend("EXISTS a").Select(command => $"{command}\n"));
        var result = await cluster.CliAsync(["-c", "-h", (await cluster.AddressesAsync())[0]], input);
        return [.. result.Output.Split('\n').Where(line => line is not ("" or ['-', '>', ..])).Skip(1)];
    }

    static Task SettleAsync(TestCluster cluster, int shards, int replicas) =>
        cluster.WaitUntilShapedAsync(shards, replicas, Patience * 2);

    async Task<string> PlanAsync(TestCluster cluster, int shards, int replicas, params string[] spec)
    {
        var file = Path.Combine(Kubernetes.Directory, $"{cluster.Namespace}.yaml");
        await File.WriteAllTextAsync(file, cluster.Manifest(shards, replicas, spec));
        var plan = $"{await Kubernetes.SlotwiseAsync("plan", "-n", cluster.Namespace, "-f", file)}";
        TestContext.Current.TestOutputHelper!.WriteLine(plan);
        return plan;
    }

    async Task<TestCluster> StartAsync(string image, int shards, int replicas, params string[] spec)
    {
        Kubernetes.SkipUnlessLocal("images with the modules of these tests");
        var cluster = (await CreateNamespaceAsync("modules")).Cluster("orders") with { Image = image };
        await cluster.ApplyAsync(shards, replicas, spec);
        await cluster.WaitUntilReadyAsync();
        return cluster;
    }
}
