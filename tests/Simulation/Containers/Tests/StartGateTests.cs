using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Simulation.Reconciles;
using Slotwise.Simulation.Redis.Cluster;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers.Tests;

/// <summary>The model of the gate in the situations that the real scripts run too.</summary>
public sealed class StartGateTests
{
    /// <summary>Longer than a kubelet waits before a restart, and shorter than it lets a server hang.</summary>
    const int Watched = 35;

    public static TheoryData<string> Names => GateSituations.Names;

    [Theory]
    [MemberData(nameof(Names))]
    public void The_model_answers_as_the_table_says(string name)
    {
        var (situation, expected) = GateSituations.Find(name);
        var config = situation.Config.ToDictionary(entry => entry.Name, entry => (IntOrString)entry.Value);
        var world = new ClusterCase();
        world.Containers.RandomIdsUntil = situation.HasOldIds ? TimeSpan.MaxValue : TimeSpan.Zero;
        world.Form(ClusterCase.NewCluster(
            situation.Shards, situation.Replicas, spec => ClusterCase.WithVolumes(spec) with { Config = config }));
        world.Fill(situation.HasKeys ? 10 : 0);
        world.Containers.RandomIdsUntil = TimeSpan.Zero;
        if (situation.HasService)
        {
            world.Change(spec => spec with { Announce = AnnouncedAddresses.ServiceAddresses });
            world.Settle();
            world.Wait(90);
        }

        world.Wait(10);
        var server = situation.IsReplica ? world.Replica(0) : world.Master(0);
        var sibling = situation.IsReplica || situation.Replicas == 0 ? world.Master(0) : world.Replica(0);
        if (situation.Sibling == Sibling.Lags)
        {
            world.HoldSync(sibling);
            world.Write(server, world.NewKey(0));
            world.Wait(3);
        }

        if (!situation.HasSlots)
        {
            world.Tell(server, "CLUSTER", "DELSLOTSRANGE", 0, 16383);
            world.Wait(1);
        }

        // The lock keeps the next container back until the situation is complete.
        var volume = server.Setup.Volume;
        server.Kill();
        Assert.True(volume.TryLock(this));
        ChangeSibling(world, sibling, situation.Sibling, server);
        ChangeVolume(world, volume, situation.Volume);
        if (situation.MayStartEmpty)
        {
            var annotation = $"\"{PodAnnotations.StartEmpty}\": \"{server.View.Id}\"";
            world.Patch<V1Pod>(server.Name, $$"""{"metadata": {"annotations": { {{annotation}} } } }""");
            world.Wait(90);
        }

        volume.Unlock(this);
        if (situation.Sibling == Sibling.FallsSilent)
        {
            world.WaitUntil(() => world.Containers.FindGate(server.Address) is { IsWaiting: true });
            world.Wait(3);
            world.Hang(sibling);
        }

        world.Wait(situation.OutlastsAHang ? 200 : 0);
        Assert.Equal(expected, Watch(world, server));
    }

    [Fact]
    public void The_operator_opens_the_gate_of_a_master_whose_replica_is_gone()
    {
        var world = ClusterCase.Formed(1, 1, ClusterCase.WithVolumes);
        world.Wait(10);
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.CutOff(replica);
        master.Kill();
        world.Wait(400);
        Assert.True(world.Containers.FindGate(master.Address)!.IsWaiting);

        world.RunUntil(() => world.Servers.Any(server => server.Name == master.Name), within: 200);
        world.Wait(5);

        Assert.Contains(world.Events, line => line.StartsWith("Warning ReplicaGivenUp", StringComparison.Ordinal));
        Assert.Equal(200, world.Server(master.Name).View.Keys.Count);
    }

    static void ChangeSibling(ClusterCase world, ServerProcess sibling, Sibling change, ServerProcess killed)
    {
        switch (change)
        {
            case Sibling.Hangs:
                world.Hang(sibling);
                break;
            case Sibling.Gone:
                world.Cordon();
                world.Delete<V1Pod>(sibling.Name, grace: 0);
                world.Wait(60);
                break;
            case Sibling.TookOver:
                world.Tell(sibling, "CLUSTER", "FAILOVER", "TAKEOVER");
                break;
            case Sibling.TookOverInTie:
                world.Tell(sibling, "CLUSTER", "FAILOVER", "TAKEOVER");
                var volume = killed.Setup.Volume;
                volume.TryWrite(NodesFile.Name, NodesFile.Read(volume)!.WithMyEpoch(sibling.View.ConfigEpoch));
                break;
            case Sibling.Forgot:
                world.Tell(sibling, "CLUSTER", "FORGET", killed.View.Id);
                break;
        }
    }

    static void ChangeVolume(ClusterCase world, Volume volume, VolumeState state)
    {
        var file = AppendOnlyFile.Read(volume);
        switch (state)
        {
            case VolumeState.Empty:
                volume.Erase();
                break;
            case VolumeState.Outdated:
                volume.TryWrite(VolumeMarks.MemoryOnly, "");
                break;
            case VolumeState.DamagedEnd:
                file!.HasDamagedEnd = true;
                break;
            case VolumeState.Hole:
                file!.HasHole = true;
                break;
            case VolumeState.TooNew:
                file!.Rewrite(file.Keys, format: 99, world.Simulator.Now);
                break;
            case VolumeState.TooNewBeforeJoining:
                ChangeVolume(world, volume, VolumeState.TooNew);
                volume.TryWrite(NodesFile.Name, NodesFile.Read(volume)!.BeforeJoining());
                break;
            case VolumeState.OfAnotherCluster:
                volume.TryWrite(VolumeMarks.Cluster, "another");
                break;
        }
    }

    static GateAnswer Watch(ClusterCase world, ServerProcess killed)
    {
        var failures = 0;
        var last = world.Containers.Find(killed.Name)!;
        for (var ended = last.Server == killed ? last : null; failures < GateAnswer.MostStarts; failures++)
        {
            world.WaitUntil(() => (last = world.Containers.Find(killed.Name)!) != ended);
            for (var second = 0; second < Watched && last.End is null; second++)
            {
                world.Wait(1);
            }

            if (last.End is null)
            {
                break;
            }

            ended = last;
        }

        var start = last.Server is not { IsRunning: true } server ? null : GateSituations.Describe(
            server.Setup.ConfigFile,
            server.View.IsMaster,
            server.View.Keys.Count > 0,
            server.View.Id != killed.View.Id,
            server.Cluster.Myself.Hostname,
            server.Cluster.Nodes.Any(node => !node.HasAddress && node.Id != killed.View.Id));
        return new GateAnswer(GateSituations.LastWait([$"gate: {last.Gate?.WaitsFor}"]), start)
        {
            Failures = failures,
            IsAtService = last.Server?.Config.AnnouncedIp != last.Server?.Address,
            HoldsCopies = last.Server?.Config.SyncDelay > TimeSpan.FromDays(1),
        };
    }
}
