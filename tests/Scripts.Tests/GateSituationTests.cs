using System.Text.RegularExpressions;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>The real scripts in the situations that the simulation's model of the gate runs too.</summary>
public sealed class GateSituationTests
{
    /// <summary>A gate that is to wait for ever is watched for two more of its rounds.</summary>
    static readonly TimeSpan Watched = TimeSpan.FromSeconds(2.5);

    public static TheoryData<string> Names => GateSituations.Names;

    [Theory]
    [MemberData(nameof(Names))]
    public async Task The_script_answers_as_the_table_says(string name)
    {
        var (situation, expected) = GateSituations.Find(name);
        await using var cluster = situation.HasOldIds
            ? await ScriptedCluster.FormWithOldIdsAsync(situation.Config)
            : await ScriptedCluster.FormAsync(
                "dash", "redis", "7.0", situation.Shards, situation.Replicas, situation.Config);
        var pod = cluster[0, situation.IsReplica ? 1 : 0];
        var id = (await pod.MyselfAsync()).Id;
        await WriteAsync(cluster, situation, id);
        if (situation.HasService)
        {
            await cluster.GiveServiceAsync(pod);
        }

        // The probe notes that the server has read its data.
        await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        await pod.KillAsync();
        await ChangeSiblingAsync(cluster, situation, id);
        await ChangeVolumeAsync(pod, situation.Volume);
        if (situation.MayStartEmpty)
        {
            await pod.AllowEmptyStartAsync(id);
        }

        if (situation.OutlastsAHang)
        {
            var hurried = ConfigMaps.Scripts.Files[ConfigMaps.GateScript].Replace("hung=180", "hung=12");
            cluster.Write($"{pod.Name}/config", [(ConfigMaps.GateScript, hurried)]);
        }

        var answer = new GateAnswer(null, null);
        await pod.StartAsync();
        await Eventually.HoldsAsync($"the gate answers {expected}", async () =>
        {
            answer = await LookAsync(pod, id, answer);
            return answer == expected || answer.Start is not null ? null : $"{answer}\n{pod.Log}";
        });
        if (answer is { Start: null, Wait: not null })
        {
            if (situation.Sibling == Sibling.FallsSilent)
            {
                // A closed port is silence too, and the gate need not wait for it.
                await cluster[0, 1].KillAsync();
                await Task.Delay(Watched);
            }

            await Task.Delay(Watched);
            answer = await LookAsync(pod, id, answer);
        }

        Assert.Equal(expected, answer);
    }

    static async Task WriteAsync(ScriptedCluster cluster, GateSituation situation, NodeId id)
    {
        var master = cluster[0, 0];
        await cluster.WriteAsync(master, situation.HasKeys ? 10 : 0);
        if (!situation.HasSlots)
        {
            await master.AskAsync("CLUSTER", "DELSLOTSRANGE", "0", "16383");
            await master.AskAsync("CLUSTER", "SAVECONFIG");
        }

        if (situation.Sibling == Sibling.Lags)
        {
            var replica = cluster[0, 1];
            var own = (await replica.MyselfAsync()).Id;
            await replica.AskAsync(ServerCommands.ConfigSet("masteruser", "nobody"));
            await master.AskAsync("CLIENT", "KILL", "TYPE", "replica");
            await cluster.WriteAsync(master, 20, copies: 0);
            await Eventually.HoldsAsync("the replica hears of the writes", async () =>
                await replica.AskAsync(ClusterCommands.Offsets) is var told && told[id] > told[own] ? null : "not yet");
        }
    }

    static async Task ChangeSiblingAsync(ScriptedCluster cluster, GateSituation situation, NodeId killed)
    {
        var sibling = cluster[0, situation.IsReplica ? 0 : situation.Replicas];
        switch (situation.Sibling)
        {
            case Sibling.Hangs:
                await sibling.SignalAsync("STOP");
                break;
            case Sibling.Gone:
                await sibling.KillAsync();
                cluster.Name([.. cluster.Pods.Where(pod => pod != sibling).Select(pod => pod.Name)]);
                break;
            case Sibling.TookOver:
                await sibling.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));
                break;
            case Sibling.TookOverInTie:
                await sibling.AskAsync(ClusterCommands.Failover(FailoverMode.Takeover));
                await RaiseSavedEpochAsync(cluster[0, 0], (await sibling.MyselfAsync()).ConfigEpoch);
                break;
            case Sibling.Forgot:
                await sibling.AskAsync("CLUSTER", "FORGET", killed.ToString());
                break;
        }
    }

    static async Task RaiseSavedEpochAsync(ScriptedPod pod, long epoch)
    {
        var table = Path.Combine(pod.Data, "nodes.conf");
        var epochs = new Regex(@"(?<= myself,master - \d+ \d+ |currentEpoch )\d+");
        var saved = await File.ReadAllTextAsync(table);
        Assert.Equal(2, epochs.Count(saved));
        await File.WriteAllTextAsync(table, epochs.Replace(saved, $"{epoch}"));
    }

    static async Task ChangeVolumeAsync(ScriptedPod pod, VolumeState state)
    {
        switch (state)
        {
            case VolumeState.Empty:
                Directory.Delete(pod.Data, recursive: true);
                Directory.CreateDirectory(pod.Data);
                break;
            case VolumeState.Outdated:
                await File.WriteAllTextAsync(Path.Combine(pod.Data, "memory-only"), "");
                break;
            case VolumeState.DamagedEnd:
                await File.AppendAllBytesAsync(Find("*.incr.aof"), new byte[4096]);
                break;
            case VolumeState.Hole:
                var commands = await File.ReadAllBytesAsync(Find("*.incr.aof"));
                await File.WriteAllBytesAsync(Find("*.incr.aof"), [.. new byte[765], .. commands]);
                break;
            case VolumeState.TooNew:
                await File.WriteAllTextAsync(Find("*.base.rdb"), "REDIS0099");
                break;
            case VolumeState.TooNewBeforeJoining:
                await ChangeVolumeAsync(pod, VolumeState.TooNew);
                var own = File.ReadLines(Find("nodes.conf")).Single(line => line.Contains(" myself,")).Split(' ');
                await File.WriteAllTextAsync(
                    Find("nodes.conf"),
                    $"{own[0]} {own[1]} myself,master - 0 0 0 connected\nvars currentEpoch 0 lastVoteEpoch 0\n");
                break;
            case VolumeState.OfAnotherCluster:
                await File.WriteAllTextAsync(Path.Combine(pod.Data, "cluster"), "another");
                break;
        }

        string Find(string files) => Directory.EnumerateFiles(pod.Data, files, SearchOption.AllDirectories).Single();
    }

    /// <summary>What the gate has done by now. Starts a container that has ended again, as a kubelet does.</summary>
    static async Task<GateAnswer> LookAsync(ScriptedPod pod, NodeId id, GateAnswer before)
    {
        if (before.Failures < GateAnswer.MostStarts && pod.HasEnded)
        {
            var failures = before.Failures + 1;
            if (failures < GateAnswer.MostStarts)
            {
                await pod.KillAsync();
                await pod.StartAsync();
            }

            return before with { Failures = failures };
        }

        var start = await DescribeAsync(pod, id);
        return before with
        {
            Wait = GateSituations.LastWait(pod.ReadLog().Split('\n')) ?? GateSituations.UnreportedWait(pod.ReadLog()),
            Start = start,
            IsAtService = start is not null && (await pod.MyselfAsync()).Ip != pod.Address,
            HoldsCopies = start is not null
                && (await pod.AskAsync(ServerCommands.ConfigGet(FullSyncBlock.DelayDirective)))
                    [FullSyncBlock.DelayDirective] == FullSyncBlock.InfiniteDelay,
        };
    }

    static async Task<string?> DescribeAsync(ScriptedPod pod, NodeId id)
    {
        try
        {
            var (keys, nodes) = (await pod.KeysAsync(), await pod.AskAsync(ClusterCommands.Nodes));
            return GateSituations.Describe(
                await pod.StartedAsync(),
                nodes.Myself!.IsMaster,
                keys > 0,
                nodes.Myself.Id != id,
                nodes.Myself.Hostname,
                nodes.Nodes.Any(node => node.HasNoAddress && node.Id != id));
        }
        catch (Exception e) when (e is RedisConnectionException or RedisServerException)
        {
            // The server does not run, or is loading.
            return null;
        }
    }
}
