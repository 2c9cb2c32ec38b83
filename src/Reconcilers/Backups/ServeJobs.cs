using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Restores;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Backups;

/// <summary>Gives backup and restore Jobs access to the cluster, and defers changes while they run.</summary>
public static class ServeJobs
{
    /// <summary>
    /// How long a backup may defer changes. After its snapshot it needs only the servers that it reads from, so a slow
    /// store must not block a change for long.
    /// </summary>
    static readonly TimeSpan MaxBackupBlockTime = TimeSpan.FromHours(1);

    /// <summary>Keeps the Secret for backup and restore Jobs up to date: the server list and credentials.</summary>
    public static RuleResult Plan(ClusterView view)
    {
        var seen = view.Observation;
        var live = JobSecret.Find(seen.Key.Name, seen.Objects.Secrets);
        var user = RestoreState.Of(view).WasLocked ? Credentials.RestoreUser
            : view.Spec.Backup is not null ? Credentials.BackupUser
            : null;
        var restorer = WriteState.Of(view).Current.Restore is { NeedsJob: true } ? RestoreGrant.User : null;
        var users = new[] { user, restorer }.OfType<string>().ToList();
        if ((users is [] && live is null) || !seen.WasFormed || view.Members.Count == 0)
        {
            return RuleResult.Nothing;
        }

        var servers = ListServers(view);
        var secret = JobSecret.Build(seen.Cluster, live, servers, users.Select(one => FindLogin(view, one, live)));
        return ObjectApplier.IsApplied(secret, live) ? RuleResult.Nothing
            : RuleResult.Of([new ApplyObject<V1Secret>(secret, seen.Cluster.Metadata.Uid!)]);
    }

    /// <summary>
    /// Returns a wait while a backup or restore runs; otherwise null. It blocks slot moves and the replacement of
    /// healthy pods, but never repairs.
    /// </summary>
    public static Wait? FindBlockingWait(ClusterView view) =>
        RestoreState.Of(view).Runs.Any(run => run.IsRunning) || RestoreInPlace.BlocksChanges(view)
            ? new Wait("Restoring", "changes wait for the restore", TimeSpan.FromSeconds(5))
        : view.Observation.Jobs?.Find(JobObjects.BackupName(view.Observation.Key.Name)) is { IsRunning: true } backup
            && view.Observation.At - backup.Job.Metadata.CreationTimestamp < MaxBackupBlockTime
            ? new Wait("BackingUp", "changes wait for the running backup, at most an hour", TimeSpan.FromSeconds(5))
        : null;

    /// <summary>
    /// Lists the existing and desired Redis pods, so that a backup, restore or replication pod can connect to them. At
    /// least one server must be responding.
    /// </summary>
    internal static JobServers ListServers(ClusterView view)
    {
        var seen = view.Observation;
        var endpoint = view.Members[0].Reference.Endpoint;
        var pods = from shard in Enumerable.Range(0, view.Spec.Shards)
                   from ordinal in Enumerable.Range(0, view.Spec.ServersPerShard)
                   select new JobServer(
                       ClusterNames.Pod(seen.Key.Name, shard, ordinal),
                       (long?)RedisConfig.MemoryLimit(view.Spec.Resources));
        var present = seen.Pods.Select(pod => new JobServer(pod.Name, (long?)MemoryLimit.LimitOf(pod)));
        return new JobServers(
            endpoint.Port,
            endpoint.Tls is { } tls ? tls with { ServerName = null } : null,
            [.. present.UnionBy(pods, pod => pod.Name).OrderBy(pod => pod.Name, StringComparer.Ordinal)])
        {
            IsStandby = WriteState.Of(view).Current.Stage == FollowStage.Following,
            RestoredFrom = RestoreState.Of(view).Result?.Origin,
            LackCpuRequest = view.Spec.Resources.Requests?.ContainsKey("cpu") != true
                && view.Spec.Resources.Limits?.ContainsKey("cpu") != true,
        };
    }

    /// <summary>
    /// Returns the credentials of the ACL user as which a Job or helper pod logs in to Redis. For a user that is not in
    /// that pod's Secret yet, it returns null until all servers know the user.
    /// </summary>
    internal static RedisCredentials? FindLogin(ClusterView view, string user, V1Secret? live) =>
        Credentials.CurrentPassword(view.Observation.CredentialsSecret, user) is { } password
        && (Credentials.Read(live, user) is not null
            || view.Members.All(member => member.Server.Users?.Any(known => known.Name == user) == true))
            ? new RedisCredentials(user, password)
            : null;
}
