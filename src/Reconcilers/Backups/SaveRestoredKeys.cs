using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Backups;

/// <summary>
/// Creates the RedisBackup that follows a restore in the mode Exact, and replaces it until one succeeds. It is an
/// ordinary backup, so it waits while the cluster is partly restored, and holds the one from before a loss of keys.
/// </summary>
public static class SaveRestoredKeys
{
    public static RuleResult Plan(ClusterView view)
    {
        var seen = view.Observation;
        var needed = BackupAfterRestore.Find(seen.Key.Name, WriteState.Of(view).Current, seen.Jobs);
        if (needed is null || view.Spec.Backup is null)
        {
            return RuleResult.Nothing;
        }

        if (needed.Resource is not { } backup)
        {
            return RuleResult.Of([BackupPlan.Create(seen.Cluster, needed.Name, RedisClusterLabels.AfterRestore)]);
        }

        var (ns, name, uid) = ObjectReference.Of(backup);
        return needed.HasFailed && seen.At - backup.Metadata.CreationTimestamp > BackupAfterRestore.AttemptTime
            ? RuleResult.Of([new DeleteObject<RedisBackup>(ns, name, uid)])
            : RuleResult.Nothing;
    }
}
