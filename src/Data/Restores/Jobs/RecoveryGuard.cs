using System.Security.Cryptography;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Stops a restore into a new cluster that would drop what a lost cluster had, until the user approves. The lost
/// cluster had the same name and namespace, and backed up to the same store.
/// </summary>
/// <param name="ClusterUid">Binds an approval to one cluster, so one that is left in Git approves no later one.</param>
/// <param name="Approval">The value of the cluster's annotation, or null.</param>
public sealed record RecoveryGuard(string Namespace, string Cluster, string ClusterUid, string? Approval)
{
    const string Annotation = "slotwise.dev/approve-recovery";

    /// <summary>Where the cluster backs up to; null if that is the source's store.</summary>
    public StoreAddress? OtherStore { get; init; }

    /// <summary>Throws if restoring a backup or a time needs an approval that the user has not given.</summary>
    /// <param name="isExplicit">Whether the user named an ID or a time, rather than <c>latest</c>.</param>
    /// <returns>A warning if the cluster's own backups could not be read; otherwise null.</returns>
    internal string? Check(ChosenSource chosen, bool isExplicit, IStore source, CancellationToken token)
    {
        if (OtherStore is not null || chosen.FindWrittenAt(Namespace, Cluster) is null)
        {
            var point = chosen.Point!;
            return CheckForeign($"{point}", point.At, isExplicit ? null : point.Owner, source, token);
        }

        Ask($"{chosen.Point}", FindQuestion(chosen, isExplicit));
        return null;
    }

    /// <summary>Does the same for plain files. Files without a time count as older than any cluster.</summary>
    internal string? Check(CheckedFiles files, IStore source, CancellationToken token) => CheckForeign(
        RestoreSource.NameOf(backup: null, files),
        files.Surveys.Max(survey => survey.File.Provenance.WrittenAt) ?? DateTimeOffset.MinValue,
        continued: null,
        source,
        token);

    /// <summary>Does the same for a cluster that would start empty, as its source has no backup.</summary>
    internal void CheckEmptyStart(IStore source, CancellationToken token) =>
        CheckForeign("nothing", DateTimeOffset.MinValue, continued: null, source, token);

    static Question? FindQuestion(ChosenSource chosen, bool isExplicit) => (isExplicit, chosen.Skipped) switch
    {
        (true, { Successor: { FollowSameSource: true } writes }) => new(
            $"{writes.Owner.CreatedAt}",
            $"an earlier recovery has used this source, and {writes.Warning}. To keep those writes, give "
            + $"spec.restoreFrom a store and time: latest, or id: {writes.Id}, in place of its id, time or backup",
            "discard them"),
        (false, { LostRestore: { } pinned } skipped) => new(
            pinned.Id,
            $"latest is {chosen.Point}, which would undo the restore {pinned.BeforeRestore}, as no backup was made "
            + (skipped.Newer is { } newer ? $"after it ({newer}: for those, write time: latest)" : "after it")
            + $". Once the cluster runs, repeat that restore from {pinned.ReplacedBy!.Source ?? "its files"}",
            "recover the keys from before it"),
        _ => null,
    };

    /// <summary>
    /// Checks a source that is not among the cluster's own backups. Those do not record such an origin, so the source
    /// counts as a leftover if it is older than the lost cluster itself.
    /// </summary>
    /// <param name="continued">
    /// For <c>latest</c>: the source's cluster, which may have continued its backups in the other store.
    /// </param>
    string? CheckForeign(
        string name, DateTimeOffset writtenAt, BackupOwner? continued, IStore source, CancellationToken token)
    {
        RestorePoint? lost;
        try
        {
            using var other = OtherStore?.Open();
            lost = new RestoreFinder(other ?? source, token).FindNewest(Namespace, Cluster, IsLater);
        }
        catch (TransferException error)
        {
            // An outage may hide the lost cluster. A refusal is usual, as the Job's login is meant for the source.
            var doubt = $"it is unknown whether spec.backup.store has newer keys of {Cluster} ({error.Message})";
            Ask("any", error.IsTransient ? new("outage", doubt, "restore without waiting for that store") : null);
            return doubt;
        }

        Ask(name, lost is null ? null : new(
            $"{lost.Owner.CreatedAt}",
            $"the source lacks the keys that an earlier cluster of this name had at {HistoryTime.Format(lost.At)}, "
            + "which are in spec.backup.store. To keep them, give spec.restoreFrom only that store, "
            + $"cluster: {Cluster} and time: latest{(lost.Id is null ? "" : $", or that store and id: {lost.Id}")}",
            "discard them"));
        return null;

        bool IsLater(BackupOwner owner, DateTimeOffset at) => HistoryTime.Of(owner.CreatedAt) > writtenAt
            || (continued is not null && SameNameClusters.AreSame(owner, continued) && at > writtenAt);
    }

    void Ask(string source, Question? question)
    {
        if (question is not var (subject, problem, consequence))
        {
            return;
        }

        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{ClusterUid} {source} {subject}"));
        var code = $"yes-{Convert.ToHexStringLower(digest, 0, 5)}";
        if (Approval != code)
        {
            throw new TransferException(
                Failure.RecoveryNeedsApproval,
                $"{problem}. To {consequence}, run kubectl annotate rediscluster.redis.slotwise.dev {Cluster} "
                + $"-n {Namespace} --overwrite {Annotation}={code}");
        }
    }

    /// <param name="Subject">
    /// Identifies what would be dropped, so that an approval covers nothing else. For writes it is their cluster, and
    /// not its newest second, which still changes if that cluster runs elsewhere.
    /// </param>
    sealed record Question(string Subject, string Problem, string Consequence);
}
