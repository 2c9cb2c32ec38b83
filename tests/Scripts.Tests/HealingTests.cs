using System.Diagnostics;
using System.Text;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>A server with damaged files copies its shard, and a last copy keeps what can be read.</summary>
public sealed class HealingTests
{
    const int Keys = 1000;

    static readonly (string, string)[] Aof = [("appendonly", "yes"), ("appendfsync", "always")];

    public enum Damage
    {
        Table,
        Manifest,
        BaseValue,
        BaseHead,
        Commands,
    }

    public static MatrixTheoryData<string, Damage> Matrix =>
        new(["busybox redis 7.0", "dash redis 8.0", "dash valkey 9"], Enum.GetValues<Damage>());

    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_last_copy_keeps_every_key_after_a_full_volume(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, 1, 0, ("appendonly", "yes"));
        var pod = cluster[0, 0];
        await pod.KillAsync();
        await pod.LimitVolumeAsync(8);
        await pod.StartAsync();
        await cluster.SettledAsync();

        // Only a part that a rewrite has opened gets the damage.
        await RewriteAsync(pod);
        var ballast = Path.Combine(pod.Data, "ballast");
        await File.WriteAllBytesAsync(ballast, new byte[6 << 20]);
        for (var key = 0; (await pod.AskAsync(ServerCommands.Info("persistence"))).IsAofWriteOk; key++)
        {
            await pod.AskAsync("SET", $"file:{key}", new string('v', 100_000));
        }

        File.Delete(ballast);
        await Eventually.HoldsAsync("it writes", async () =>
            await pod.AskAsync("SET", "last", "v") is { IsError: true } refusal ? refusal.ErrorText : null);
        var keys = await pod.KeysAsync();
        await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        await pod.KillAsync();
        await StartTwiceAsync(pod);

        await cluster.SettledAsync();
        Assert.Equal(("redis.conf", keys), (await pod.StartedAsync(), await pod.KeysAsync()));
    }

    [Fact]
    public Task A_master_with_a_damaged_table_never_starts_over_its_replica() =>
        A_master_waits_until_its_replica_has_taken_over_and_copies_it("dash redis 7.0", Damage.Table);

    [Theory(Explicit = true)]
    [MemberData(nameof(Matrix))]
    public async Task A_master_waits_until_its_replica_has_taken_over_and_copies_it(string image, Damage damage)
    {
        await using var cluster = await FormAsync(image, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);

        await BreakAsync(master, damage);
        await Eventually.HoldsAsync("it waits", async () =>
            await master.AskGateAsync() is null ? master.ReadLog() : null);
        await Task.Delay(1500);
        Assert.NotNull(await master.AskGateAsync());
        await replica.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));

        await CopiesAsync(cluster, master, replica, damage);
    }

    [Theory(Explicit = true)]
    [MemberData(nameof(Matrix))]
    public async Task A_replica_sets_its_files_aside_and_copies_its_master(string image, Damage damage)
    {
        await using var cluster = await FormAsync(image, replicas: 1);
        await BreakAsync(cluster[0, 1], damage);
        await CopiesAsync(cluster, cluster[0, 1], cluster[0, 0], damage);
    }

    [Fact]
    public Task A_last_copy_loses_only_the_damaged_command() =>
        A_last_copy_waits_for_the_annotation_and_keeps_what_can_be_read("dash redis 7.0", Damage.Commands);

    [Theory(Explicit = true)]
    [MemberData(nameof(Matrix))]
    public async Task A_last_copy_waits_for_the_annotation_and_keeps_what_can_be_read(string image, Damage damage)
    {
        await using var cluster = await FormAsync(image, replicas: 0);
        var pod = cluster[0, 0];
        var id = (await pod.MyselfAsync()).Id;

        await BreakAsync(pod, damage);
        await Eventually.HoldsAsync("it waits", async () =>
            (await pod.AskGateAsync())?.Contains(StablePhrases.AwaitsRepair, StringComparison.Ordinal) == true
                ? null
                : pod.ReadLog());
        await pod.AnnotateAsync(damage == Damage.Table ? $"{id},1,0-16383" : $"{id}");

        await cluster.SettledAsync();
        var left = damage switch { Damage.Commands => Keys - 1, Damage.BaseHead => Keys / 2, _ => Keys };
        Assert.Equal((id, left), ((await pod.MyselfAsync()).Id, await pod.KeysAsync()));
        Assert.Equal(damage == Damage.Table ? "redis.conf" : "redis-restored.conf", await pod.StartedAsync());
        Assert.Single(Directory.EnumerateFileSystemEntries(pod.Data, "*-set-aside-*"));
    }

    [Fact(Explicit = true)]
    public async Task A_transaction_that_a_power_cut_has_torn_needs_no_annotation()
    {
        await using var cluster = await FormAsync("busybox redis 7.0", replicas: 0);
        var pod = cluster[0, 0];
        await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        await pod.KillAsync();
        var torn = "*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nDEL\r\n$5\r\nfile1\r\n" + new string('\0', 100);
        await File.AppendAllTextAsync(Find(pod, "*.incr.aof"), torn);

        await StartTwiceAsync(pod);

        await cluster.SettledAsync();
        Assert.Equal(Keys, await pod.KeysAsync());
    }

    /// <summary>Half of the keys are in the base of each append-only file, and half in its commands.</summary>
    static async Task<ScriptedCluster> FormAsync(string image, int replicas)
    {
        var words = image.Split(' ');
        var cluster = await ScriptedCluster.FormAsync(words[0], words[1], words[2], shards: 1, replicas, Aof);
        await WriteAsync(0);
        await Task.WhenAll(cluster.Pods.Select(RewriteAsync));
        await WriteAsync(Keys / 2);
        return cluster;

        async Task WriteAsync(int first)
        {
            await using var connection = await cluster[0, 0].ConnectAsync();
            await connection.ExecuteAsync(
                [.. Enumerable.Range(first, Keys / 2).Select(key => new RedisCommand("SET", $"file{key}", "value"))]);
            await connection.ExecuteAsync(new RedisCommand("WAIT", replicas, 5000));
        }
    }

    static async Task RewriteAsync(ScriptedPod pod)
    {
        await IsWrittenAsync();
        await pod.AskAsync(ServerCommands.RewriteAof);
        await IsWrittenAsync();

        Task IsWrittenAsync() => Eventually.HoldsAsync("the file is written", async () =>
            (await pod.AskAsync(ServerCommands.Info("persistence"))).IsAofBehind ? "not yet" : null);
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task A_server_starts_although_it_has_saved_a_replica_under_another_shard_id(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "valkey", "8.1", 1, 1);
        var pod = cluster[0, 1];
        await cluster.WriteAsync(cluster[0, 0], Keys);
        await pod.KillAsync();
        var table = Find(pod, "nodes.conf");
        using var sed = Process.Start("sed", ["-i", $"/slave/s/id=[0-9a-f]*/id={new string('a', 40)}/", table]);
        await sed.WaitForExitAsync();

        await pod.StartAsync();

        await cluster.SettledAsync();
        Assert.Contains("the shard ids of their masters", pod.ReadLog());
        Assert.Equal(Keys, await pod.KeysAsync());
    }

    /// <summary>Ends the server, damages a file, and starts the container as often as a kubelet would.</summary>
    static async Task BreakAsync(ScriptedPod pod, Damage damage)
    {
        await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        await pod.KillAsync();
        var file = Find(pod, damage switch
        {
            Damage.Table => "nodes.conf",
            Damage.Manifest => "*.manifest",
            Damage.Commands => "*.incr.aof",
            _ => "*.base.rdb",
        });

        var text = damage == Damage.Table ? new string('x', 400) : await File.ReadAllTextAsync(file, Encoding.Latin1);
        var damaged = damage switch
        {
            Damage.BaseValue => text.Replace("file77", "fill77", StringComparison.Ordinal),
            Damage.BaseHead => new string('\0', 20) + text[20..],
            Damage.Commands => text.Replace("\r\nfile777\r\n$5", new string('\0', 13), StringComparison.Ordinal),
            _ => new string('\0', text.Length),
        };
        await File.WriteAllTextAsync(file, damaged, Encoding.Latin1);
        await (damage is Damage.Table or Damage.Manifest ? pod.StartAsync() : StartTwiceAsync(pod));
    }

    static async Task StartTwiceAsync(ScriptedPod pod)
    {
        await pod.StartAsync();
        await pod.EndedAsync();
        await pod.KillAsync();
        var end = new Kubernetes.Models.V1ContainerStateTerminated { Message = pod.Log };
        Assert.True(TerminationLog.FindDamagedFile(end) is not null, pod.Log);
        await pod.StartAsync();
    }

    static async Task CopiesAsync(ScriptedCluster cluster, ScriptedPod pod, ScriptedPod master, Damage damage)
    {
        if (damage == Damage.Table)
        {
            await cluster.JoinAsync(pod, master);
        }

        await Eventually.HoldsAsync($"{pod.Name} has copied {master.Name}", async () =>
            (await pod.AskAsync(ServerCommands.Info("replication"))).IsMasterLinkUp ? null : pod.ReadLog());
        Assert.Equal((Keys, Keys), (await pod.KeysAsync(), await master.KeysAsync()));
        Assert.Single(Directory.EnumerateDirectories(pod.Data, "appendonlydir-set-aside-*"));
    }

    /// <summary>The newest, as the parts before a rewrite are deleted in the background.</summary>
    static string Find(ScriptedPod pod, string files) =>
        Directory.EnumerateFiles(pod.Data, files, SearchOption.AllDirectories).Max(StringComparer.Ordinal)!;
}
