using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Sampling;

/// <summary>
/// Polls all servers for their offsets and slots. It pauses no client, and an unresponsive server does not delay the
/// others.
/// </summary>
sealed class ClusterSampler(ServerList list, IPlatform platform, CancellationToken token) : IDisposable
{
    static readonly TimeSpan SampleDeadline = TimeSpan.FromMilliseconds(900);
    static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);
    static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(10);

    Dictionary<(string, string), (ServerAddress Address, SampledServer Server)> _servers = [];
    IReadOnlyList<ServerAddress> _addresses = [];
    Task _listing = Task.CompletedTask;
    TransferException? _listError;

    /// <summary>
    /// Whether this standby was promoted. It is remembered, because the follower may delete its status key before the
    /// operator notifies the archiver that the cluster is no longer a standby.
    /// </summary>
    bool _isPromoted;

    public ServersClock Clock { get; } = new(platform);

    /// <summary>The last sample of each server that has not failed since. Safe to read from any thread.</summary>
    public IReadOnlyList<ServerSample> Latest =>
        [.. _servers.Values.Select(one => one.Server.Last).OfType<ServerSample>().DistinctBy(one => one.Node.Id)];

    /// <summary>Whether each server has replied or failed. Until then, a shard may seem to lack a replica.</summary>
    public bool HasPolledAll => _servers.Values.All(one => one.Server is not { Last: null, Failure: null });

    /// <summary>The error from listing the servers or from any unresponsive server, or null.</summary>
    public TransferException? PollError =>
        _listError ?? _servers.Values.Select(one => one.Server.Failure).FirstOrDefault(failure => failure is not null);

    /// <summary>Connects to all servers, and syncs the archiver's clock to theirs. Throws if none replies.</summary>
    public void Prepare()
    {
        _listing = ListAsync();
        _listing.Await();
        UpdateServers();
        var answers = SampleAll(isStandby: false, platform.Now + SampleDeadline);
        Clock.Correct(answers);
        if (answers is [])
        {
            throw PollError ?? new(Failure.ClusterUnavailable, "no server answers: see slotwise doctor");
        }
    }

    /// <summary>Samples the cluster, retrying until the samples cover every key or the second is nearly over.</summary>
    public SampleRound Sample(long second, ArchiveOrders orders)
    {
        UpdateServers();
        var end = platform.Now + (HistoryTime.Of(second) + SampleDeadline - Clock.Now);
        var round = Try(second, orders, end);
        while (round is { Veto: null, HasPartialRestore: false } && round.FindFlaw() is not null
            && platform.Now + (2 * RetryDelay) < end)
        {
            platform.Sleep(RetryDelay, token);
            round = Try(second, orders, end);
        }

        return round;
    }

    public void Dispose()
    {
        foreach (var (_, server) in _servers.Values)
        {
            server.Dispose();
        }
    }

    static (string, string) KeyOf(ServerAddress address) => (address.Name, $"{address.Endpoint}");

    static List<ServerSample> Collect(IEnumerable<Task<ServerSample?>> requests) =>
    [
        .. requests.Where(one => one.IsCompleted).Select(one => one.Await()).OfType<ServerSample>()
            .DistinctBy(sample => sample.Node.Id),
    ];

    SampleRound Try(long second, ArchiveOrders orders, DateTimeOffset end)
    {
        var round = new SampleRound(second, SampleAll(orders.IsOfStandby, end));
        if (round.Masters.Any(master => Shard.HasOpenSlots(master.Node)))
        {
            round = SampleTargetsLast(round, orders.IsOfStandby, end);
        }

        return round with
        {
            Veto = Clock.Correct(Latest) ? "the clock jumped"
                : Clock.Second != second ? "the archiver was held up"
                : IsIncompleteStandby(round, orders) ? "the standby had only a part of its source's keys"
                : null,
        };
    }

    SampleRound SampleTargetsLast(SampleRound before, bool isStandby, DateTimeOffset end)
    {
        var round = before with { Samples = SampleAll(isStandby, end) };
        var targets = round.Targets.ToList();
        var again = targets.ConvertAll(one => _servers[KeyOf(one.Address)].Server.PollAsync(one.Address, isStandby));
        Await(Task.WhenAll(again), end);

        // A migration's source must be sampled before its target. A target that now also migrates slots away was
        // sampled too late for that, so its sample counts as unreliable.
        var later = Collect(again)
            .Select(one => one with { IsChanging = one.IsChanging || one.Node.Migrating.Count > 0 });
        var samples =
            from sample in round.Samples.Except(targets).Concat(later)
            let earlier = before.Masters.FirstOrDefault(one => one.Stream == sample.Stream)
            select sample with { OffsetBeforeRound = earlier?.Offset };
        return round with { Samples = [.. samples] };
    }

    /// <summary>Samples all servers. Once every slot has a master, it waits only briefly for the rest.</summary>
    List<ServerSample> SampleAll(bool isStandby, DateTimeOffset end)
    {
        var requests = _servers.Values.Select(one => one.Server.PollAsync(one.Address, isStandby)).ToList();
        var all = Task.WhenAll(requests);
        do
        {
            Await(all, platform.Now + (RetryDelay / 2));
        }
        while (!all.IsCompleted && platform.Now < end && !new SampleRound(0, Collect(requests)).Unowned.IsEmpty);

        return Collect(requests);
    }

    void Await(Task work, DateTimeOffset end) =>
        work.Wait((int)Math.Max(0, (end - platform.Now).TotalMilliseconds), token);

    bool IsIncompleteStandby(SampleRound round, ArchiveOrders orders)
    {
        var report = round.Masters.Select(master => master.Follower).FirstOrDefault(one => one is not null);
        _isPromoted = orders.IsOfStandby && (report is null ? _isPromoted : report.Phase >= FollowPhase.Decided);
        var isComplete = report is { Phase: > FollowPhase.Copying, SyncedAt: { } at, LacksRestore: false }
            && !(at < orders.LostAt);
        return orders.IsOfStandby && !isComplete && !_isPromoted;
    }

    void UpdateServers()
    {
        var former = _servers;
        _servers = _addresses.DistinctBy(KeyOf).ToDictionary(
            KeyOf,
            address =>
                (address, former.GetValueOrDefault(KeyOf(address)).Server ?? new SampledServer(platform, token)));
        foreach (var gone in former.Keys.Except(_servers.Keys))
        {
            former[gone].Server.Dispose();
        }

        _listing = _listing.IsCompleted ? ListAsync() : _listing;
    }

    async Task ListAsync()
    {
        try
        {
            _addresses = await Task.Run(() => list(token), token).WaitAsync(ListTimeout, token);
            _listError = null;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The callback that lists the servers may throw anything. The known servers are polled meanwhile.
            _listError =
                new(Failure.ClusterUnavailable, $"cannot list the servers ({error.Message}): see slotwise doctor");
        }
    }
}
