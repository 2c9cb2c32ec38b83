using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Workers;

/// <summary>Marks the masters, writes a key a second, and removes the marks.</summary>
sealed class PlayedRestore(RunWorld world, ContainerStart start, JobTask task)
    : PlayedJob(world, start, Credentials.RestoreUser)
{
    /// <summary>The cluster of which the store has no backup.</summary>
    public const string WithoutBackups = "newcomer";

    const int Keys = 12;
    const string Mark = "slotwise_restore\n-- source 6 12 1 2 1";

    bool _hasBegun;

    public static bool IsMarked(ServerProcess server) => server.View.Keys.Functions.Contains(Mark);

    protected override bool CanUse(ServerProcess master) => MasterKeys.TakesWrites(master);

    protected override JobReport? Advance(List<ServerProcess> masters, int second)
    {
        if (!_hasBegun && !masters.Exists(IsMarked) && masters.Exists(master => master.View.Keys.Count > 0))
        {
            return new JobReport(JobReport.Restored, "the cluster has keys, and is left as it is");
        }

        if (task.Source is { Cluster: WithoutBackups, StartEmptyIfNoBackup: true })
        {
            return new JobReport(JobReport.StartedEmpty, "the store had no backup");
        }

        // An earlier recovery has used the same time. The user of a world answers a question only once.
        if (task is { Source.Time: not (null or "latest"), Recovery: var (uid, approval, _) }
            && !World.Backups.WasRecoveryApproved)
        {
            var code = $"yes-{uid}";
            if (approval != code)
            {
                return new JobReport("RecoveryNeedsApproval", $"annotate it with slotwise.dev/approve-recovery={code}");
            }

            World.Backups.WasRecoveryApproved = true;
        }

        _hasBegun = true;
        World.IsHalfRestored = second < Keys;
        var marking = new WriteOperation(WriteKind.Functions) { Functions = second < Keys ? [Mark] : [] };
        masters.ForEach(master => master.Data.Write(marking));
        if (second == Keys)
        {
            return new JobReport(JobReport.Restored, $"restored {Keys} keys");
        }

        var key = $"restored-{second}";
        masters.Set(key, VersionedValue.Write(1));
        World.Acknowledge(key, 1, masters.OwnerOf(key).Address);
        return null;
    }
}
