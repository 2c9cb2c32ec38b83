using System.Diagnostics;
using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.History;

/// <summary>Histories with TLS and modules, and through restarts, upgrades and the death of a process.</summary>
public sealed class HistorySettingTests
{
    const string ChildVariable = "SLOTWISE_TEST_ARCHIVER";

    [Fact(Explicit = true)]
    public async Task A_modules_keys_are_archived_over_TLS_and_replay_only_with_the_module()
    {
        using var folder = new TestStore();
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var (certificate, key) = authority.Issue(["orders.example.com"]);
        var pem = $"{folder.Root}/tls.pem";
        await File.WriteAllTextAsync(pem, $"{certificate}\n{key}\n{authority.Root}");
        var (module, loader) = await TallyModule.BuildAsync(folder.Root, "redis 7.0");
        var port = FreePort.Find();
        string[] directives =
        [
            "--loadmodule", module, "--tls-port", $"{port}", "--tls-cert-file", pem, "--tls-key-file", pem,
            "--tls-ca-cert-file", pem, .. ArchiveRig.Directives,
        ];
        var tls =
            new RedisTls(authority.Root) { ServerName = "orders.example.com", Certificate = new(certificate, key) };
        await using var rig = new ArchiveRig("redis 7.0", await LocalCluster.StartAsync("redis 7.0", 1, 0, directives))
        {
            Endpoint = new("127.0.0.1", port) { Tls = tls },
        };
        await rig.Cluster.RunAsync("TALLY.ADD", "a");
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await rig.Cluster.RunOnAsync(0, "CLIENT", "KILL", "USER", "archiver");
        await rig.Cluster.RunAsync("TALLY.ADD", "a");
        var second = await archiver.AwaitSecondAsync();
        await archiver.StopAsync();
        await rig.Cluster.FlushAsync();

        Assert.Equal(Failure.ReplayFailed, Assert.Throws<TransferException>(() => rig.ReadKeys(second)).Reason);
        using var replayed = new MomentReplay(rig.Catalogue.Find(second), Key: null, [loader]).Run(default);
        await new Import(rig.Cluster.ListAsync).RunAsync(replayed.Files, default);
        Assert.Equal("2", (await rig.Cluster.RunAsync("TALLY.GET", "a")).AsText());
    }

    [Theory(Explicit = true)]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task A_master_that_restarts_from_an_AOF_without_its_last_writes_gets_a_new_base(string server)
    {
        string[] directives = ["--appendonly", "yes", .. ArchiveRig.Directives];
        await using var rig = new ArchiveRig(server, await LocalCluster.StartAsync(server, 1, 0, directives));
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await rig.Cluster.RunAsync("SET", "kept", 1);
        await rig.Cluster.RunOnAsync(0, "CONFIG", "SET", "appendonly", "no");
        await rig.Cluster.RunAsync("SET", "lost", 1);
        var before = await archiver.AwaitSecondAsync();

        var dead = rig.Cluster.Nodes[0].Server;
        await dead.KillAsync();
        await archiver.AwaitProblemAsync("does not answer");
        var lostAt = DateTimeOffset.UtcNow;
        var restarted = await LocalCluster.StartServerAsync(server, ["--dir", dead.Folder, .. directives]);
        var connection = await restarted.ConnectAsync();
        lock (rig.Cluster.Nodes)
        {
            rig.Cluster.Nodes.Insert(0, (restarted, connection));
        }

        await archiver.AwaitSecondAsync();
        await rig.Cluster.RunAsync("SET", "new", 1);

        Assert.Equal(["kept", "new"], rig.ReadKeys(await archiver.AwaitSecondAsync()));
        Assert.Contains(rig.Outline.Gaps, gap => gap.From > before && gap.Cause.Contains("no master answered"));
        var beforeLoss =
            rig.Files.FindLatest(new() { AcceptsSeconds = true, Owner = TestStore.Owner, LostAt = lostAt });
        Assert.Equal(["kept", "lost"], rig.ReadKeys(beforeLoss.Moment!));
    }

    [Fact(Explicit = true)]
    public async Task A_history_goes_on_from_Redis_7_0_to_8_8()
    {
        var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 0, ArchiveRig.Directives);
        await using var rig = new ArchiveRig("redis 8.8", cluster);
        await cluster.RunAsync("HSET", "a", "field", 1);
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        await cluster.AddAsync("redis 8.8", master: 0, ArchiveRig.Directives);
        await cluster.RunAsync("XADD", "b", "*", "field", 1);
        var old = await archiver.AwaitSecondAsync();

        // Without memory for a fork, the new server's commands follow the old one's base.
        cluster.MemoryLimit = 1;
        await archiver.AwaitSecondAsync();
        await archiver.AwaitSecondAsync();
        await rig.AwaitReplicaAsync(1, master: 0);
        await cluster.FailOverAsync(0);
        await cluster.RunAsync("HPEXPIREAT", "a", Contents.Future, "FIELDS", 1, "field");
        var contents = await Contents.DescribeAsync(cluster.Masters);
        var mixed = await archiver.AwaitSecondAsync();
        cluster.MemoryLimit = null;
        await LocalCluster.UntilAsync(async () => !HasOldBase(await archiver.AwaitSecondAsync()));
        await archiver.StopAsync();

        Assert.True(HasOldBase(mixed));
        Assert.Equal(["a", "b"], rig.ReadKeys(old));
        await using var target = await LocalCluster.StartAsync("redis 8.8");
        foreach (var second in new[] { mixed, rig.Seconds[^1] })
        {
            await rig.RestoreAsync(second, target);
            Assert.Equal(contents, await Contents.DescribeAsync(target.Masters));
        }

        bool HasOldBase(DateTimeOffset time) => rig.Catalogue.Find(time).Second.Shards[0].Base.Server.Contains(" 7.0");
    }

    /// <summary>The archiver's process is this very test, started once more.</summary>
    [Fact(Explicit = true)]
    public async Task A_successor_goes_on_after_a_SIGKILL_without_a_new_base()
    {
        if (Environment.GetEnvironmentVariable(ChildVariable)?.Split(' ', 2) is [var port, var root])
        {
            await ArchiveUntilInputEndsAsync(int.Parse(port, null), root);
            return;
        }

        await using var rig = await ArchiveRig.StartAsync("redis 8.8");
        await using var writer = new NotingWriter(rig.Cluster.Endpoint);
        var method = $"*.{nameof(A_successor_goes_on_after_a_SIGKILL_without_a_new_base)}";
        var program = Path.Combine(AppContext.BaseDirectory, "Slotwise.Data.Tests");
        using var child = Process.Start(new ProcessStartInfo(program, ["-explicit", "on", "-method", method])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { [ChildVariable] = $"{rig.Cluster.Endpoint.Port} {rig.Files.Root}" },
        })!;
        await ArchiveRig.UntilAsync(() => rig.Bases > 0 && rig.Seconds.Count > 0);
        await Task.Delay(1500);
        child.Kill();
        await child.WaitForExitAsync();
        var bases = rig.Bases;
        var last = rig.Seconds[^1];

        var next = await rig.Start().AwaitSecondAsync();
        await writer.StopAsync();

        Assert.Equal(bases, rig.Bases);
        foreach (var second in new[] { last, next })
        {
            await rig.RestoreAsync(second, rig.Cluster);
            await writer.AssertAsync(rig.Cluster, rig.Catalogue.Find(second).Second);
        }
    }

    static async Task ArchiveUntilInputEndsAsync(int port, string root)
    {
        using var store = new StoreAddress(root).Open();
        IReadOnlyList<ServerAddress> servers = [new("node", new("127.0.0.1", port), new("archiver", "secret"), null)];
        await using var archiver =
            new RunningArchiver(new Archiver(_ => Task.FromResult(servers), store, "shop", TestStore.Owner));
        await Console.OpenStandardInput().CopyToAsync(Stream.Null);
    }
}
