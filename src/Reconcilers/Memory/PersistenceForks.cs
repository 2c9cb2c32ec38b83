namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Decides whether one server's fork for an AOF rewrite or RDB snapshot may be aborted when throttling is not enough.
/// No Redis command aborts such a fork, so the guard asks the memory watchdog in start.sh. The server soon retries, and
/// succeeds once writes have slowed. A fork that cannot be postponed must complete, using <see cref="LongPauses"/>.
/// </summary>
/// <remarks>A comment in start.sh cites this file as FileForks.cs.</remarks>
public sealed class PersistenceForks
{
    /// <summary>
    /// How long a server's AOF rewrites or RDB saves may keep being aborted to save memory. Meanwhile its RDB file
    /// ages, and a new replica has no file.
    /// </summary>
    static readonly TimeSpan MaxPostponement = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How soon a server retries an aborted AOF rewrite or RDB save. If it has not by then, it no longer needs the
    /// file.
    /// </summary>
    static readonly TimeSpan RetriesWithin = TimeSpan.FromMinutes(2);

    /// <summary>The fraction of a volume above which the volume is reported as nearly full.</summary>
    const double UsableFraction = 0.8;

    (TimeSpan First, TimeSpan Last)? _aborted;

    /// <summary>Identifies the latest complete files. Changes with each completed AOF rewrite or RDB save.</summary>
    (string Process, long AofBase, long SavedAt) _written;

    /// <summary>
    /// Whether an up-to-date AOF is known to exist. False until the rewrite after a full sync is done.
    /// </summary>
    bool _hasAof;

    /// <summary>The capacity of the server's volume in bytes; null if unknown.</summary>
    public long? Volume { get; set; }

    public bool PodKillsForks { get; set; }

    /// <summary>Whether an AOF rewrite or RDB save was aborted, and no later one has completed.</summary>
    public bool IsPostponed => _aborted is not null;

    /// <summary>Returns <c>proc-title-template</c> with a request that start.sh kill the running fork.</summary>
    /// <remarks>
    /// A fork inherits the title, and start.sh kills only a fork whose title lacks the request, so a leftover request
    /// affects no later fork. The request adds no space, because other parsers of the title count its words.
    /// </remarks>
    public static string WithKillRequest(string title, long fork) => string.Join(
        ' ',
        title.Split(' ').Select(word => word.StartsWith("{server-mode}", StringComparison.Ordinal)
            ? $"{{server-mode}}{PodScripts.KillForkMarker}{fork}."
            : word));

    public void Update(TimeSpan now, RedisInfo info)
    {
        var written = (info.RunId, info.AofBaseSize, info.Number("rdb_last_save_time"));
        if (written != _written || (!info.HasFork && now - _aborted?.Last > RetriesWithin))
        {
            _aborted = null;
        }

        _hasAof = info.IsAofEnabled && (!info.IsAofBehind || (_hasAof && info.RunId == _written.Process));
        _written = written;
    }

    /// <summary>
    /// Whether the server's running AOF rewrite or RDB save may be aborted to save memory, and retried later.
    /// </summary>
    public bool CanPostpone(TimeSpan now, RedisInfo info)
    {
        // The next rewrite needs disk space for the keys, plus the concurrent writes, which are smaller.
        var lacksSpace = info.AofSize + (2 * info.KeyMemory) > Volume * UsableFraction;
        return PodKillsForks
            && now - (_aborted?.First ?? now) < MaxPostponement
            && !(info.IsRewritingAof && (lacksSpace || (info.IsMaster && !_hasAof)));
    }

    /// <summary>
    /// Returns whether the running AOF rewrite or RDB save may be aborted, and if so records the abort.
    /// </summary>
    public bool TryPostpone(TimeSpan now, RedisInfo info)
    {
        if (!CanPostpone(now, info))
        {
            return false;
        }

        _aborted = (_aborted?.First ?? now, now);
        return true;
    }
}
