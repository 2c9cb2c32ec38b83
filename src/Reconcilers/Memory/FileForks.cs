namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Decides about one server's forks for its append-only file or its dump, once slowed writes do not suffice. No command
/// ends such a fork, so the guard asks the watch in start.sh. The server soon forks again, and succeeds when writes
/// have calmed down. A fork that cannot be put off any longer must end, and gets <see cref="LongPauses"/>.
/// </summary>
public sealed class FileForks
{
    /// <summary>A dump grows old meanwhile, and a new replica has no file at all.</summary>
    static readonly TimeSpan PutOffFor = TimeSpan.FromMinutes(5);

    /// <summary>A file that nobody asks for again within this time is not needed.</summary>
    static readonly TimeSpan RetriesWithin = TimeSpan.FromMinutes(2);

    /// <summary>From there on, a volume is reported as nearly full.</summary>
    const double UsablePart = 0.8;

    (TimeSpan First, TimeSpan Last)? _givenUp;

    /// <summary>Changes with each file that is written to its end.</summary>
    (string Process, long AofBase, long SavedAt) _written;

    /// <summary>False until the first rewrite after a full copy has ended, or while that is unknown.</summary>
    bool _hasAof;

    /// <summary>The bytes of the server's volume; null if they are unknown.</summary>
    public long? Volume { get; set; }

    public bool PodEndsForks { get; set; }

    /// <summary>Whether a fork was given up, and none has written its file since.</summary>
    public bool IsBehind => _givenUp is not null;

    /// <summary>The title of a server with the request to end its running fork.</summary>
    /// <remarks>
    /// A fork inherits the title, and the watch ends only a fork that lacks the request. So a request that stays
    /// behind ends no later fork. Other readers of the title count its words, so the request adds none.
    /// </remarks>
    public static string WithRequest(string title, long fork) => string.Join(
        ' ',
        title.Split(' ').Select(word => word.StartsWith("{server-mode}", StringComparison.Ordinal)
            ? $"{{server-mode}}{PodScripts.EndFork}{fork}."
            : word));

    public void Follow(TimeSpan now, RedisInfo info)
    {
        var written = (info.RunId, info.AofBaseSize, info.Number("rdb_last_save_time"));
        if (written != _written || (!info.HasFork && now - _givenUp?.Last > RetriesWithin))
        {
            _givenUp = null;
        }

        _hasAof = info.IsAofEnabled && (!info.IsAofBehind || (_hasAof && info.RunId == _written.Process));
        _written = written;
    }

    /// <summary>Whether the server's running fork may be given up.</summary>
    public bool CanPutOff(TimeSpan now, RedisInfo info)
    {
        // The next attempt needs room for the keys, and for the writes beside it, which are fewer.
        var lacksRoom = info.AofSize + (2 * info.KeyMemory) > Volume * UsablePart;
        return PodEndsForks
            && now - (_givenUp?.First ?? now) < PutOffFor
            && !(info.IsRewritingAof && (lacksRoom || (info.IsMaster && !_hasAof)));
    }

    /// <summary>The same, and the attempt then counts.</summary>
    public bool TryPutOff(TimeSpan now, RedisInfo info)
    {
        if (!CanPutOff(now, info))
        {
            return false;
        }

        _givenUp = (_givenUp?.First ?? now, now);
        return true;
    }
}
