using System.Diagnostics;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Backups;

/// <param name="Resource">The name of the RedisBackup.</param>
sealed record CreatedBackupResult(
    string Resource, string Id, DateTimeOffset TakenAt, bool Consistent, long Keys, long Bytes, string? Verified);

/// <summary>Creates a RedisBackup and waits until the operator has written it to the cluster's store.</summary>
static class RedisBackupRun
{
    static readonly TimeSpan ReactionTimeout = TimeSpan.FromMinutes(1);
    static readonly TimeSpan CompletionTimeout = TimeSpan.FromDays(1);

    /// <returns>The report of a completed RedisBackup.</returns>
    public static async Task<JobReport> RunAsync(BackupSource source, string cluster, CancellationToken token)
    {
        var ns = source.Namespace;
        if ((await source.Api.GetClusterAsync(new(ns, cluster), token)).Spec.Backup is null)
        {
            throw new UserErrorException($"RedisCluster {cluster} has no spec.backup.store: set it, or give --to");
        }

        var name = $"{cluster}-{DateTimeOffset.UtcNow:yyyyMMdd-HHmmss}";
        var backup = new RedisBackup
        {
            Metadata = new() { Name = name, NamespaceProperty = ns },
            Spec = new() { Cluster = cluster, Pinned = true },
        };
        await source.Writer.CreateAsync(backup, token);
        Console.Error.WriteLine(
            $"Created the pinned RedisBackup {name}. It continues if this command exits.");
        string? shown = null;
        for (var waited = Stopwatch.StartNew(); ;)
        {
            backup = await source.Writer.GetAsync<RedisBackup>(ns, name, token);
            if (JobReport.Of(backup) is { } report)
            {
                return report.Backup is null ? throw Refuse($"has failed: {report.Message}") : report;
            }

            var conditions = backup.Status?.Conditions ?? [];
            var phase = conditions is [var ready, ..] ? ready.Message : null;
            if (conditions.Any(one => one.Type == Conditions.Stalled)
                || waited.Elapsed > (phase is null ? ReactionTimeout : CompletionTimeout))
            {
                throw Refuse($"is not complete yet: {phase ?? "check that the operator runs"}");
            }

            if (phase != shown)
            {
                shown = phase;
                Console.Error.WriteLine(phase);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), token);
        }

        UserErrorException Refuse(string how) => new($"RedisBackup {name} {how}");
    }
}
