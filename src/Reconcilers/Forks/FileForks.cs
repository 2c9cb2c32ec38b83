namespace Slotwise.Reconcilers.Forks;

/// <summary>
/// Decides about one server's forks for its append-only file or its dump, once slowed writes do not suffice. No command
/// ends such a fork, so the guard asks the watch in start.sh. The server soon forks again, and succeeds when writes
/// have calmed down. A fork that cannot be put off any longer must end, and writes stop for it.
/// </summary>
public sealed class FileForks
{
    /// <summary>A dump grows old meanwhile, and a new replica has no file at all.</summary>
    static readonly TimeSpan PutOffFor = TimeSpan.FromMinutes(5);

    /// <summary>A server that has not forked again within this time has written its file.</summary>
    static readonly TimeSpan RetriesWithin = TimeSpan.FromSeconds(10);

    /// <summary>From there on, a volume is reported as nearly full.</summary>
    const double UsablePart = 0.8;

    (TimeSpan First, TimeSpan Last)? _givenUp;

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

    /// <summary>Whether the server's running fork may be given up. The attempt then counts.</summary>
    /// <param name="server">A server with a fork.</param>
    /// <param name="volume">The bytes of its volume; null if they are unknown.</param>
    public bool TryPutOff(ServerTrack server, long? volume)
    {
        var (info, now) = (server.Info, server.AnsweredAt!.Value);
        var since = _givenUp is var (first, last) && now - server.ForkAge - last < RetriesWithin ? first : now;

        // The next attempt needs room for the keys, and for the writes beside it, which are fewer.
        var needed = info.AofSize + (2 * info.KeyMemory);
        if (now - since >= PutOffFor || (info.IsRewritingAof && needed > volume * UsablePart))
        {
            return false;
        }

        _givenUp = (since, now);
        return true;
    }
}
