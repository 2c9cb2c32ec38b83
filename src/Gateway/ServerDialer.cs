namespace Slotwise.Gateway;

/// <summary>Chooses the server for a route, and connects to it.</summary>
sealed class ServerDialer(SettingsFile settings, ServerFinder finder, GatewayLog log, CancellationToken stopping)
{
    /// <summary>
    /// How many Redis servers are tried for a client that may use any, before and again after the server addresses are
    /// refreshed.
    /// </summary>
    const int MaxMembers = 5;

    readonly Dictionary<(string Pod, string Ip), ServerLink> _links = [];
    int _turn = Random.Shared.Next();

    /// <summary>Connects to a Redis server on behalf of a gateway client.</summary>
    /// <param name="pod">The pod to connect to; null for any healthy server of the cluster.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if the server is down.</returns>
    public async Task<(ServerLink Link, Stream Stream)?> ConnectAsync(string? pod, CancellationToken cancellationToken)
    {
        var problem = pod is null ? "no server has joined and serves slots" : "no server knows its address";
        var tried = new HashSet<(string, string)>();
        for (var round = 0; round < 2; round++)
        {
            if (round > 0)
            {
                await finder.RefreshAsync(cancellationToken);
            }

            foreach (var location in Choose(pod).Where(location => tried.Add((location.Pod, location.Ip)))
                .Take(MaxMembers))
            {
                var link = LinkTo(location);
                try
                {
                    return (link, await link.ConnectAsync(pod is null ? location.Member : null, cancellationToken));
                }
                catch (RedisException error)
                {
                    problem = error.Message;
                }
            }
        }

        log.Unreachable(pod, problem);
        return null;
    }

    IEnumerable<ServerLocation> Choose(string? pod)
    {
        if (pod is not null)
        {
            return finder.Map.Find(pod) is { } location ? [location] : [];
        }

        var members = finder.Map.Members;
        var first = (int)((uint)Interlocked.Increment(ref _turn) % Math.Max(members.Count, 1));
        return members.Skip(first).Concat(members.Take(first)).OrderBy(HasJustFailed);
    }

    bool HasJustFailed(ServerLocation location)
    {
        lock (_links)
        {
            return _links.GetValueOrDefault((location.Pod, location.Ip))?.HasJustFailed == true;
        }
    }

    ServerLink LinkTo(ServerLocation location)
    {
        var key = (location.Pod, location.Ip);
        lock (_links)
        {
            if (!_links.TryGetValue(key, out var link))
            {
                _links[key] = link = new ServerLink(location.Pod, location.Ip, settings, finder, log);
                _ = KeepAsync(key, link);
            }

            link.RecordUse();
            return link;
        }
    }

    async Task KeepAsync((string, string) key, ServerLink link)
    {
        await using var verifier = link.Verifier;
        while (!stopping.IsCancellationRequested)
        {
            await link.WatchAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (_links)
            {
                if (link.IsIdle)
                {
                    _links.Remove(key);
                    return;
                }
            }
        }
    }
}
