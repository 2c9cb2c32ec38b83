using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Workers;

/// <summary>What one pod of a RedisRestore says, marks and writes.</summary>
sealed class InPlacePlay(InPlaceTask task, Func<bool> isAlive, string source = InPlacePlay.Foreign)
{
    public const string Foreign = "backup-0";

    RestoreSignal _signal = new(task.Run) { Preview = new(source, 1, 2, 3, 4) };

    public static bool IsMarked(ServerProcess server) =>
        server.View.Keys.Functions.Contains(PartialRestoreMarker.Library);

    public static void Mark(ServerProcess master, bool isHalf)
    {
        var others = master.Data.Keys.Functions.Remove(PartialRestoreMarker.Library);
        master.Data.Write(
            new(WriteKind.Functions) { Functions = isHalf ? others.Add(PartialRestoreMarker.Library) : others });
    }

    /// <returns>The stage that all masters grant.</returns>
    public RestoreStage Listen(List<ServerProcess> masters)
    {
        var stage = masters.Select(master => RestoreGrant.Find(master.Users!.List(master.Profile)))
            .Min(grant => grant?.Run == task.Run ? grant.Stage : RestoreStage.Checking);
        _signal = stage == RestoreStage.BackingUp ? _signal with { UndoBackup = $"before-{task.Name}" } : _signal;
        masters.First(master => master.View.Slots.Contains(0)).JobClient =
            () => isAlive() ? $"id=2 name={_signal.ToName()} user={RestoreGrant.User}\n" : null;
        return stage;
    }

    /// <returns>Null while there is more to do.</returns>
    public JobReport? Write(List<ServerProcess> masters, bool isLast)
    {
        var owner = masters.First(master => master.View.Slots.Contains(RestoredKeys.Slot));
        if (task.IsExact)
        {
            masters.ForEach(master => Mark(master, isHalf: true));
            RestoredKeys.Replace(owner, isLast);
            masters.ForEach(master => Mark(master, isHalf: !isLast));
        }
        else if (isLast)
        {
            RestoredKeys.AddMissing(owner);
        }

        return isLast ? new JobReport(JobReport.Restored, "restored 7 keys") : null;
    }
}
