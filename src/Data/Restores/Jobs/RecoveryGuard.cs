using System.Security.Cryptography;
using Slotwise.Data.Restores.Choosing;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// Stops a recovery that would drop what the lost cluster had, until the user approves. A recovery is a restore into a
/// new cluster that continues the source's backups: it has the same name, namespace and store. Any other new cluster is
/// a copy, which takes nothing's place.
/// </summary>
/// <param name="ClusterUid">Binds an approval to one cluster, so one that is left in Git approves no later one.</param>
/// <param name="Approval">The value of the cluster's annotation, or null.</param>
public sealed record RecoveryGuard(string Namespace, string Cluster, string ClusterUid, string? Approval)
{
    const string Annotation = "slotwise.dev/approve-recovery";

    /// <summary>Throws if restoring the chosen data needs an approval that the user has not given.</summary>
    /// <param name="isExplicit">Whether the user named an ID or a time, rather than <c>latest</c>.</param>
    internal void Check(ChosenSource chosen, bool isExplicit)
    {
        if (chosen.FindWrittenAt(Namespace, Cluster) is null
            || FindQuestion(chosen, isExplicit) is not var (subject, problem, consequence))
        {
            return;
        }

        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{ClusterUid} {chosen.Point} {subject}"));
        var code = $"yes-{Convert.ToHexStringLower(digest, 0, 5)}";
        if (Approval != code)
        {
            throw new TransferException(
                Failure.RecoveryNeedsApproval,
                $"{problem}. To {consequence}, run kubectl annotate rediscluster.redis.slotwise.dev {Cluster} "
                + $"-n {Namespace} --overwrite {Annotation}={code}");
        }
    }

    static Question? FindQuestion(ChosenSource chosen, bool isExplicit) => (isExplicit, chosen.Skipped) switch
    {
        // The subject is the cluster, and not its newest second: that still changes if the cluster runs elsewhere.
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

    /// <param name="Subject">Identifies what would be dropped, so that an approval covers nothing else.</param>
    sealed record Question(string Subject, string Problem, string Consequence);
}
