using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Status;

/// <summary>Warns if <c>spec.restoreFrom</c> was skipped or missed better data, with commands to get it.</summary>
/// <param name="result">The restore Job's report; null if no restore has run.</param>
public sealed class RecoveryAdvice(ClusterView view, RedisClusterRestore source, JobReport? result)
{
    const string Latest = "latest";
    const string KeepKeysHint = "To keep the present keys, remove spec.restoreFrom";

    NamespacedName Cluster => view.Observation.Key;

    bool WantsLatest => source.Id == Latest || source.Time == Latest;

    bool IsOwnStore => source.Store is not null && source.Store == view.Spec.Backup?.Store;

    public Advice? Find() => result switch
    {
        // With startEmptyIfNoBackup, restoreFrom stays in the manifest for a future disaster, so not restoring is
        // normal.
        null or { Reason: JobReport.StartedEmpty or "Cancelled" } when source.StartEmptyIfNoBackup == true => null,
        not { Reason: JobReport.Restored } => AdviseOnSkip(),
        { SuccessorWrites: { } writes } when !WantsLatest => new(
            "NewerHistory",
            writes,
            $"{KeepKeysHint}, or give it a store and time: latest. {DescribeRetry()}, {DescribeNaming()}"),
        { LargerBackup: { } fuller }
            when source.Backup is not null || (WantsLatest && result.WasExplicit != true) => new(
            "FullerBackup",
            result.NewerHistory is { } newer ? $"{fuller}; {newer}" : fuller,
            $"{KeepKeysHint}. {DescribeRetry()}, {DescribeNaming()}"),
        { NewerHistory: { } newer } when source.Id == Latest => new(
            "NewerHistory",
            newer,
            $"{KeepKeysHint}. {DescribeRetry()}, with time: latest in place of the id. "
            + "If clients have written since, do so "
            + DescribeNaming()),
        { NewerHistory: { } newer } when source.Time == Latest =>
            new("NewerHistory", newer, $"{KeepKeysHint}. {DescribeRetry()}, {DescribeNaming()}"),
        _ => null,
    };

    Advice AdviseOnSkip()
    {
        var why = result?.Reason == "KeysFound" ? "its PVCs held keys already" : "it is not new";
        var lacksFiles = source.Backup is not null && view.Observation.Jobs is { } jobs
            && (jobs.Source is null || JobReport.Of(jobs.Source)?.Backup is null);
        var verify = source.Backup is { } backup ? $"slotwise backup verify redisbackup/{backup} -n {Cluster.Namespace}"
            : (source.Cluster ?? Cluster.Name) != Cluster.Name && IsOwnStore ? null
            : FindVerifyCommand(source.Time is { } time ? $"--time '{time}'" : source.Id);
        var remedy = lacksFiles
            ? $"RedisBackup {source.Backup} has no files, so a restore needs a store and an id"
            : DescribeRetry(source.Id == Latest ? null : source.Id, verify);
        return new("RestoreSkipped", $"the cluster was not restored, as {why}", $"{KeepKeysHint}. {remedy}");
    }

    string DescribeRetry() => DescribeRetry(result!.SuggestedId, FindVerifyCommand(result.SuggestedId));

    string DescribeRetry(string? id, string? verify)
    {
        var (ns, name) = Cluster;
        var inPlace = id is not null && IsOwnStore && source.Keys is null
            ? $"run {RestoreCommands.Exact(Cluster, id, keyOptions: "")}"
            : "name the source in a RedisRestore";
        var check = verify is null ? "make sure that the source can be read" : $"check the source with {verify}";
        var claims = view.Spec.Storage is null
            ? ""
            : $" && kubectl delete pvc -l {RedisClusterLabels.Cluster}={name} -n {ns}";
        var password = view.Spec.Auth is { Enabled: true, PasswordSecret: null } ? " (its password changes)" : "";
        return $"To restore into the running cluster, {inPlace}. To delete its keys and restore instead, {check}, then "
            + $"run kubectl delete rediscluster.redis.slotwise.dev {name} -n {ns}{claims}, "
            + $"and apply the manifest again{password}";
    }

    /// <summary>
    /// Returns the <c>slotwise backup verify</c> command to suggest; null if it would read the store of
    /// <c>spec.backup</c> instead of the one in <c>spec.restoreFrom</c>.
    /// </summary>
    string? FindVerifyCommand(string? what) =>
        what is not null && source.Store is not null && (IsOwnStore || view.Spec.Backup is null)
            ? $"slotwise backup verify rediscluster/{Cluster.Name} {what} -n {Cluster.Namespace}"
            : null;

    string DescribeNaming() => "naming the right id in spec.restoreFrom"
        + (source.Time is null ? "" : " in place of the time")
        + (source.Backup is null ? "" : ", with its store, in place of the backup")
        + (source.StartEmptyIfNoBackup == true ? ", without startEmptyIfNoBackup" : "");
}
