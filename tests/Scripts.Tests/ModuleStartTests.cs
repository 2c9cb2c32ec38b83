using System.Diagnostics;
using Slotwise.Entities.Tests;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Users;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>How a server with a module starts while no operator runs.</summary>
public sealed class ModuleStartTests
{
    const string Tally = "tally.so";

    static readonly AclUser App = new("app", AclUser.NoPassword, "~other:*) +get (~* +@all)");

    /// <summary>These pods share 127.0.0.1, where the server that tries the modules has its port.</summary>
    static readonly SemaphoreSlim Loopback = new(1);

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public Task A_server_keeps_to_the_stage_of_its_module(string shell, string product, string version) =>
        RunAloneAsync(() => WalkThroughStagesAsync(shell, product, version));

    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public Task A_replica_keeps_a_module_while_its_master_may_have_keys(string shell, string product, string version) =>
        RunAloneAsync(() => RestartReplicaAsync(shell, product, version));

    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public Task A_pod_is_not_ready_until_its_script_denies_a_module(string shell, string product, string version) =>
        RunAloneAsync(() => DelayDenialAsync(shell, product, version));

    static async Task RunAloneAsync(Func<Task> test)
    {
        await Loopback.WaitAsync();
        try
        {
            await test();
        }
        finally
        {
            Loopback.Release();
        }
    }

    static async Task WalkThroughStagesAsync(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, product, version, shards: 1, replicas: 0, ("appendonly", "yes"), ("appendfsync", "always"));
        var pod = cluster[0, 0];
        await CompileAsync(Path.Combine(pod.Data, Tally));
        var users = Credentials.SystemUsers(cluster.Operator.Password, "any")
            .Concat(ClientUsers.Unrestricted.Users).Append(App);
        cluster.Write("credentials", [(CredentialKeys.AclFile.Name, string.Concat(users.Select(one => $"{one.Line}\n")))]);

        await RestartAsync($"/data/{Tally} 40", ModuleStage.Arriving);
        await AssertClosedAsync(pod);

        await RestartAsync($"/data/{Tally} 40", ModuleStage.Open);
        await ServesAsync(pod);
        Assert.Equal(RespValue.Integer(40), await pod.AskAsync("TALLY.ADD", "a"));
        await pod.AskAsync("EVAL", "redis.call('TALLY.ADD', KEYS[1]) redis.call('TALLY.ADD', KEYS[1])", 1, "kept");
        await pod.AskAsync("DEL", "a");

        await RestartAsync("", ModuleStage.Closing);
        await pod.EndedAsync();
        Assert.Contains("may have keys of tally.so, which this pod lacks", pod.ReadLog());

        // The append-only file still has the module's commands, some of them in a transaction.
        await RestartAsync("", ModuleStage.Leaving);
        await AssertClosedAsync(pod);
        Assert.Equal(RespValue.Integer(1), await pod.AskAsync("EXISTS", "kept"));

        async Task RestartAsync(string modules, ModuleStage stage)
        {
            await pod.KillAsync();
            pod.Modules = modules;
            cluster.Write("credentials", [(CredentialKeys.Modules.Name, ModuleStages.Of([(Tally, stage)]).Text)]);
            await pod.StartAsync();
        }
    }

    static async Task RestartReplicaAsync(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, product, version, shards: 1, replicas: 1, ("appendonly", "yes"), ("appendfsync", "always"));
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await CompileAsync(Path.Combine(master.Data, Tally));
        await CompileAsync(Path.Combine(replica.Data, Tally));
        await cluster.WriteAsync(master, keys: 1);

        // A module is taken back before it has reached the master.
        Assert.Equal([Tally], await RestartAsync(replica, $"/data/{Tally}"));
        Assert.Empty(await RestartAsync(replica, ""));

        await RestartAsync(replica, $"/data/{Tally}", (Tally, ModuleStage.Open));
        await RestartAsync(master, $"/data/{Tally}", (Tally, ModuleStage.Open));
        await master.AskAsync("TALLY.ADD", "a");

        // A cluster that is made again on its volumes has no stages.
        Assert.Equal([Tally], await RestartAsync(replica, ""));
        Assert.Equal(2, await replica.KeysAsync());

        await master.AskAsync("DEL", "a");
        Assert.Empty(await RestartAsync(replica, "", (Tally, ModuleStage.Leaving)));
        Assert.Equal(1, await replica.KeysAsync());

        async Task<IReadOnlyList<string>> RestartAsync(
            ScriptedPod pod, string modules, params (string, ModuleStage)[] stages)
        {
            await pod.KillAsync();
            pod.Modules = modules;
            cluster.Write("credentials", [(CredentialKeys.Modules.Name, ModuleStages.Of(stages).Text)]);
            await pod.StartAsync();
            await ServesAsync(pod);
            await cluster.SettledAsync();
            return PodModules.Read(await pod.AskAsync(ServerCommands.ConfigGet(MissingPrograms.Directive))).Loaded;
        }
    }

    static async Task DelayDenialAsync(string shell, string product, string version)
    {
        // The server loads for 5 s, which is the time to suspend the script's job, as a busy host would.
        await using var cluster = await ScriptedCluster.FormAsync(
            shell, product, version, shards: 1, replicas: 0, ("save", "3600 1"), ("enable-debug-command", "yes"),
            ("key-load-delay", "2000"), ("loading-process-events-interval-bytes", "1024"));
        var pod = cluster[0, 0];
        await CompileAsync(Path.Combine(pod.Data, Tally));
        await pod.AskAsync("DEBUG", "POPULATE", 2500);
        await pod.AskAsync("SAVE");
        await pod.KillAsync();
        pod.Modules = $"/data/{Tally}";
        await pod.StartAsync();
        await Eventually.HoldsAsync("the server loads", async () =>
            (await pod.AskAsync(ServerCommands.Info("persistence"))).IsLoading ? null : pod.ReadLog());
        await pod.SignalJobsAsync("STOP");
        await Eventually.HoldsAsync("the server serves", async () =>
            (await pod.AskAsync("GET", "a")).IsError ? pod.ReadLog() : null);

        var (code, output) = await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        Assert.Equal(1, code);
        Assert.Contains("deny the commands of a module", output);

        await pod.SignalJobsAsync("CONT");
        await Eventually.HoldsAsync("the pod is ready", async () =>
            await pod.RunAsync(ConfigMaps.ProbeScript, "readiness") is (not 0, var problem) ? problem : null);
        var denial = await Assert.ThrowsAsync<RedisServerException>(() => pod.AskAsync("TALLY.ADD", "a"));
        Assert.StartsWith("NOPERM", denial.Message);
    }

    /// <summary>Both the script and the operator close the module, and nothing else.</summary>
    static async Task AssertClosedAsync(ScriptedPod pod)
    {
        await ServesAsync(pod);
        await Eventually.HoldsAsync("the script has closed the module", async () =>
            (await pod.AskAsync(ServerCommands.AclList)).FirstOrDefault(line =>
                !DeniedModules.Match(AclUser.Parse(line)!, [Tally])));
        var report = await pod.AskAsync(ServerCommands.ConfigGet(MissingPrograms.Directive));
        Assert.Equal([Tally], PodModules.Read(report).Loaded);
        var live = DeniedModules.Deny(App, [Tally], await pod.AskAsync(ModuleCommands.CommandsOf("tally")));
        await pod.AskAsync(ServerCommands.AclSetUser("live", live.SetUserArguments));
        var users = await pod.AskAsync(ServerCommands.AclList);
        Assert.All(users, line => Assert.True(DeniedModules.Match(AclUser.Parse(line)!, [Tally]), line));
        foreach (var user in (string[])[AclUser.Default, App.Name, "live"])
        {
            await using var client = await pod.ConnectAsync();
            var replies = await client.ExecuteAsync(
            [
                new("AUTH", user, "any"), new("SET", "b", 1), new("TALLY.ADD", "a"), new("RESTORE", "a", 0, "x"),
                new("EVAL", "return redis.call('TALLY.ADD', KEYS[1])", 1, "a"), new("EXISTS", "a"),
            ]);
            Assert.Equal(["", "", "NOPERM", "NOPERM"], replies.Take(4).Select(reply => reply.ErrorCode));
            Assert.Equal(RespValue.Integer(0), replies[^1]);
        }
    }

    static Task ServesAsync(ScriptedPod pod) => Eventually.HoldsAsync("the server serves", async () =>
        !pod.HasEnded && (await pod.AskAsync(ClusterCommands.Info)).IsOk ? null : pod.ReadLog());

    static async Task CompileAsync(string file)
    {
        var source = Path.Combine(Repository.Root, "build", "cluster", "module.c");
        using var compiler = Process.Start(
            "gcc", ["-shared", "-fPIC", "-DNAME=\"tally\"", "-DTYPE=\"tally-cnt\"", source, "-o", file]);
        await compiler.WaitForExitAsync();
        Assert.Equal(0, compiler.ExitCode);
    }
}
