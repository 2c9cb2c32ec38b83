namespace Slotwise.Reconcilers.State;

/// <summary>
/// Queries archivers for their reports. A slow archiver must not delay a repair, so a late reply is left for the next
/// reconcile. Only the status and the metrics depend on the report.
/// </summary>
public sealed class ArchiverObserver(ClusterCaches caches, IRedisServers redis, TimeProvider time)
{
    public const string Question = "REPORT";

    public static readonly TimeSpan AnswersWithin = TimeSpan.FromSeconds(3);

    static readonly TimeSpan AsksEvery = TimeSpan.FromSeconds(1);

    readonly Lock _gate = new();
    readonly SortedDictionary<NamespacedName, Asking> _askings = [];

    /// <summary>How long a reconcile waits for the archiver's reply.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns null without <c>spec.backup.continuous</c>, or until the caches have synced.</summary>
    public async Task<ArchiverObservation?> ObserveAsync(RedisCluster cluster, CancellationToken cancellationToken)
    {
        var key = NamespacedName.Of(cluster);
        var seen = cluster.Spec.IsArchived ? caches.Archivers(cluster) : null;
        if (seen?.Speaker is not { } pod)
        {
            Forget(key);
            return seen;
        }

        var asking = Find(key);
        if (asking is null || (asking.Answer.IsCompleted && time.GetElapsedTime(asking.Since) >= AsksEvery))
        {
            var earlier = asking is null ? null : await asking.Answer;
            asking = new Asking(AskAsync(pod, cluster.Metadata.Uid!), time.GetTimestamp(), earlier);
            lock (_gate)
            {
                _askings[key] = asking;
            }

            await Task.WhenAny(asking.Answer, Delays.WaitAsync(Patience, time, cancellationToken));
        }

        return seen with { Answer = asking.Answer.IsCompleted ? await asking.Answer : asking.Earlier };
    }

    public void Forget(NamespacedName cluster)
    {
        lock (_gate)
        {
            _askings.Remove(cluster);
        }
    }

    /// <summary>Returns the cluster's last query; null if that query threw, so that it is repeated.</summary>
    Asking? Find(NamespacedName cluster)
    {
        lock (_gate)
        {
            var asking = _askings.GetValueOrDefault(cluster);
            return asking?.Answer is { IsFaulted: true } or { IsCanceled: true } ? null : asking;
        }
    }

    async Task<ArchiverAnswer> AskAsync(V1Pod pod, string uid)
    {
        try
        {
            var archiver = redis.Get(new(pod.Status!.PodIP!, ClusterPorts.ArchiveReport), pod.Metadata.Uid!, null);
            var replies = await archiver.ExecuteAsync([new(Question, uid)], AnswersWithin, CancellationToken.None);
            var report = ArchiveReport.Parse(replies[0].ThrowIfError().Bytes);
            return new ArchiverAnswer(IsWhole(report?.History) ? report : null);
        }
        catch (RedisException)
        {
            return new ArchiverAnswer(Report: null);
        }
    }

    /// <summary>Validates a reported history for nulls, as the archiver pod may run any image.</summary>
    static bool IsWhole(HistoryOutline? history) => history is { Ranges: { } ranges, Flushes: { } flushes }
        && ranges.All(range => range is not null)
        && flushes.All(flush => flush is not null);

    sealed record Asking(Task<ArchiverAnswer> Answer, long Since, ArchiverAnswer? Earlier);
}
