using Slotwise.Data.Backups;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores;
using Slotwise.Data.Restores.Choosing;

namespace Slotwise.Data.History.Replaying;

/// <summary>Verifies an archived second by running every step of its restore except writing the keys.</summary>
public static class SecondCheck
{
    /// <param name="ns">The namespace of the history's cluster, or null for any.</param>
    public static VerifiedSecond Run(
        RestoreSource source, string? ns, TransferProgress progress, CancellationToken token)
    {
        var finder = new RestoreFinder(source.Store, token);
        var request =
            new LatestRequest { AcceptsSeconds = true, Cluster = source.Cluster, Namespace = ns, AcceptsEmpty = true };
        var chosen = source switch
        {
            { Time: { } time } => finder.FindAt(time, source.Cluster, ns),
            { WantsNewestSecond: true } => finder.FindLatest(request),
            _ => finder.FindById(source.Id!),
        };
        List<string> warnings = [.. chosen.Skipped.Describe(request.SecondsRemedy)];
        if (chosen.Moment is null)
        {
            var backup = BackupCheck.VerifyAsync(source.Store, chosen.Backup!, source.Key, progress, token).Await();
            warnings.Insert(0, "latest resolves to this backup, not to a second of the history");
            return new(backup.Id, backup.TakenAt, backup.Keys, warnings, Doubts: []);
        }

        var replay = new MomentReplay(chosen.Moment, source.Key, [.. source.ReplayHosts.OfType<FolderHost>()])
        {
            Limits = source.ReplayLimits,
            Progress = progress,
        };
        var verified = replay.Hosts is not [] ? replay.Verify(token) : throw new TransferException(
            Failure.ReplayFailed,
            "a server is needed to replay a second: put redis-server or valkey-server on your PATH, or name the "
            + "RedisCluster in place of its store");
        return verified with { Warnings = [.. warnings, .. verified.Warnings] };
    }
}
