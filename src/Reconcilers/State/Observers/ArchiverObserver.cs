namespace Slotwise.Reconcilers.State;

/// <summary>
/// Queries archivers for their reports. A slow archiver must not delay a repair, so a late reply is left for the next
/// reconcile. Only the status and the metrics depend on the report.
/// </summary>
public sealed class ArchiverObserver(ClusterCaches caches, IRedisServers redis, TimeProvider time)
{
    public const string ReportCommand = "REPORT";

    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(3);

    static readonly TimeSpan QueryInterval = TimeSpan.FromSeconds(1);

    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, ReportQuery> _queries = [];

    /// <summary>
    /// How long a reconcile waits for the status report of the pod that archives the cluster's writes.
    /// </summary>
    public TimeSpan MaxWait { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns null without <c>spec.backup.continuous</c>, or until the caches have synced.</summary>
    public async Task<ArchiverObservation?> ObserveAsync(RedisCluster cluster, CancellationToken cancellationToken)
    {
        var key = NamespacedName.Of(cluster);
        var seen = cluster.Spec.IsArchived ? caches.Archivers(cluster) : null;
        if (seen?.ReportingPod is not { } pod)
        {
            Forget(key);
            return seen;
        }

        var query = Find(key);
        if (query is null || (query.Reply.IsCompleted && time.GetElapsedTime(query.Since) >= QueryInterval))
        {
            var earlier = query is null ? null : await query.Reply;
            query = new ReportQuery(QueryAsync(pod, cluster.Metadata.Uid!), time.GetTimestamp(), earlier);
            lock (_lock)
            {
                _queries[key] = query;
            }

            await Task.WhenAny(query.Reply, Delays.WaitAsync(MaxWait, time, cancellationToken));
        }

        return seen with { Reply = query.Reply.IsCompleted ? await query.Reply : query.Earlier };
    }

    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _queries.Remove(cluster);
        }
    }

    /// <summary>
    /// Returns the last status request to the cluster's archiver pod; null if it threw, so that it is sent again.
    /// </summary>
    ReportQuery? Find(NamespacedName cluster)
    {
        lock (_lock)
        {
            var query = _queries.GetValueOrDefault(cluster);
            return query?.Reply is { IsFaulted: true } or { IsCanceled: true } ? null : query;
        }
    }

    async Task<ArchiverReply> QueryAsync(V1Pod pod, string uid)
    {
        try
        {
            var archiver = redis.Get(new(pod.Status!.PodIP!, ClusterPorts.ArchiveReport), pod.Metadata.Uid!, null);
            var replies = await archiver.ExecuteAsync([new(ReportCommand, uid)], ReplyTimeout, CancellationToken.None);
            var report = ArchiveReport.Parse(replies[0].ThrowIfError().Bytes);
            return new ArchiverReply(IsComplete(report?.History) ? report : null);
        }
        catch (RedisException)
        {
            return new ArchiverReply(Report: null);
        }
    }

    /// <summary>Whether the archiver's JSON has no missing lists or null entries. Its pod may run any image.</summary>
    static bool IsComplete(HistorySummary? history) => history is { Ranges: { } ranges, Flushes: { } flushes }
        && ranges.All(range => range is not null)
        && flushes.All(flush => flush is not null);

    sealed record ReportQuery(Task<ArchiverReply> Reply, long Since, ArchiverReply? Earlier);
}
