using Slotwise.Data;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores;
using Slotwise.Data.Restores.Jobs;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Entities.Validation;

namespace Slotwise.Tools.Backups;

/// <summary>Runs an in-place restore in the pod of a RedisRestore's Job.</summary>
static class InPlaceRestoreJob
{
    const string EncryptionKeyAdvice =
        "put it into a Secret, and add --encryption-secret NAME/KEY, or set spec.from.encryptionSecret";

    const string RetryAdvice =
        ". If the RedisRestore has failed, then repeat slotwise restore, or delete the RedisRestore and apply it again";

    public static async Task<JobReport> RunAsync(
        JobTask task, RestoreSource source, Loader? loader, CancellationToken token)
    {
        var inPlace = task.InPlace!;
        var servers = JobCommand.ServersOf(new(task.Namespace, task.Cluster), RestoreGrant.User);
        using var undoStore = JobStores.OwnAddressOf(task)?.Open();
        var restore = new InPlaceRestore(servers, source, inPlace.Run)
        {
            IsExact = inPlace.IsExact,
            IsDryRun = inPlace.IsDryRun == true,
            Undo = undoStore is null ? null : PrepareUndo(task, servers, undoStore),
            Choice = new KeyChoice(task.Source!.Database, task.Source.Keys)
            {
                Slots = inPlace.Slots is null ? null : SlotSet.Parse(inPlace.Slots),
                Except = inPlace.Except ?? [],
            },
            AllowsEviction = task.AllowsEviction,
            Loader = loader,
            Namespace = inPlace.IsOwnBackup ? task.Namespace : null,
            Owner = inPlace.IsOwnBackup ? OwnerOf(task) : null,
            LostAt = inPlace.LostAt,
            LogAsync = warnings => KeyWarningLog.WriteAsync(warnings, token),
        };
        try
        {
            var result =
                await TransferView.ShowAsync(restore.Progress, () => restore.RunAsync(TransferView.Describe, token));
            return new(JobReport.Restored, TransferOptions.Describe(result, "restored"))
            {
                Counts = inPlace.IsExact ? null : new(result.Written, result.Kept),
            };
        }
        catch (TransferException error)
        {
            await KeyWarningLog.WriteAsync([error.Message], token);
            throw new TransferException(error.Reason, Reword(error, inPlace), error);
        }
    }

    /// <summary>Rewrites an error's advice about <c>spec.restoreFrom</c> to apply to a RedisRestore.</summary>
    public static string Reword(TransferException error, InPlaceTask inPlace)
    {
        const string Job = "spec.restoreFrom.job";
        var field = inPlace.UsesBackupJob ? "the RedisCluster's spec.backup.job" : "spec.from.job";
        var again = error.Reason is Failure.NoScratchSpace or Failure.ReplayFailed ? RetryAdvice : "";
        return RedisRestoreRules.Rename(error.Message.Replace(Job, field, StringComparison.Ordinal) + again)
            .Replace("--allow-eviction, or the", "by the RedisCluster's", StringComparison.Ordinal)
            .Replace(EncryptionKey.KeyOptionsHint, EncryptionKeyAdvice, StringComparison.Ordinal);
    }

    static BackupOwner OwnerOf(JobTask task) =>
        BackupOwner.Of(task.Cluster, JobCommand.ReadSecret(JobSecret.IdentityKey), task.ClusterCreatedAt);

    static Backup PrepareUndo(JobTask task, ServerList servers, IStore store) =>
        new(servers, store, task.Namespace, OwnerOf(task))
        {
            Key = JobCommand.FindKey(task.InPlace!.UndoStore!, StoreMount.ForOwnStore(task).KeyFile),
            IsPinned = true,
            BeforeRestore = task.InPlace.Name,
        };
}
