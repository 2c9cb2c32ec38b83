using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// The loop that polls the servers of one shard, and does what <see cref="ShardPressure"/> and <see cref="ShardPace"/>
/// decide.
/// </summary>
/// <param name="first">The shard's initial state, from the last reconcile.</param>
/// <param name="calmLook">The shortest poll interval while writes pose no risk.</param>
/// <param name="onChange">Called when there is something new to report.</param>
sealed class ShardGuard(
    int index, GuardedShard first, IRedisServers redis, TimeProvider time, Func<TimeSpan> calmLook, Action onChange)
{
    /// <summary>
    /// How long throttling stays reported, so that frequent AOF forks do not make the condition flap.
    /// </summary>
    static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(1);

    /// <summary>The longest write stop for an unabortable fork. Then it counts as hung; writes resume slowly.</summary>
    static readonly TimeSpan LongestHold = TimeSpan.FromSeconds(30);

    static readonly TimeSpan ForkEndsWithin = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time for a pod to kill a fork. After that it is assumed unable, as with set-proc-title no.
    /// </summary>
    static readonly TimeSpan PodObeysWithin = ShardPace.Cycle * 1.5;

    static readonly TimeSpan ReplicaAnswersWithin = TimeSpan.FromMilliseconds(20);

    readonly long _started = time.GetTimestamp();
    readonly ShardPace _pace = new();
    readonly ShardPressure _pressure = new();
    readonly PollSchedule _schedule = new(calmLook);
    readonly SortedDictionary<string, PolledServer> _servers = new(StringComparer.Ordinal);
    volatile GuardedShard? _shard = first;
    volatile TaskCompletionSource _news = new();
    PolledServer? _master;
    TimeSpan _pausedUntil;
    TimeSpan _troubledAt;
    TimeSpan? _heldSince;
    TimeSpan _exhaustedAt;
    TimeSpan _delay;

    /// <summary>Why writes were throttled or a fork aborted within the last minute; null if neither happened.</summary>
    public SlowedShard? Trouble { get; private set; }

    /// <summary>What has recently consumed the shard's headroom; null if nothing has.</summary>
    public PressuredShard? Pressured { get; private set; }

    public Interventions Interventions { get; } = new();

    public TimeSpan Paused { get; private set; }

    public int GivenUp { get; private set; }

    /// <summary>Whether writes are currently consuming a memory budget, such as a fork's headroom.</summary>
    public bool IsNeeded => _pace.Budgets is not [];

    TimeSpan Now => time.GetElapsedTime(_started);

    /// <summary>Updates the shard's state from a reconcile. Null stops the loop.</summary>
    public void Follow(GuardedShard? shard)
    {
        var isNews = shard?.AwaitsReplica != _shard?.AwaitsReplica;
        _shard = shard;
        if (isNews)
        {
            _news.TrySetResult();
        }
    }

    public async Task RunAsync()
    {
        while (_shard is { } shard)
        {
            _news = new();
            var lookAgain = await TryLookAsync(shard);
            if (Trouble is { Cause: not SlowCause.CopiesDelayed } && Now - _troubledAt > ReportedFor)
            {
                Report(null);
            }

            if (Interventions.TryAnnounce(Now))
            {
                onChange();
            }

            if (lookAgain != TimeSpan.Zero)
            {
                var calm = _schedule.CalmInterval(_servers.Values.Select(server => server.Track));
                var wait = lookAgain < calm ? lookAgain.Value : calm;
                await Task.WhenAny(Task.Delay(wait, time), _news.Task);
            }
        }
    }

    async Task<TimeSpan?> TryLookAsync(GuardedShard shard)
    {
        try
        {
            return await LookAsync(shard);
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            // A master closes the connection after a handover. Poll again soon, as its successor may fork at once.
            _master = null;
            return IsNeeded || _pace.LookAgain is not null ? ShardPace.Cycle / 4 : null;
        }
    }

    /// <summary>Polls the shard once and acts. Returns the delay until the next poll; null if not urgent.</summary>
    async Task<TimeSpan?> LookAsync(GuardedShard shard)
    {
        Update(shard);
        var master = _master ??= await FindMasterAsync();
        if (master is null)
        {
            return null;
        }

        var reading = await (_pace.Share < 1 ? PaceAsync(master) : master.Commands.AskAsync());
        master.Add(new(Now, reading, MasterOffset: 0));
        if (!reading.Info.IsMaster)
        {
            _master = null;
            return ShardPace.Cycle / 4;
        }

        var others = _servers.Values.Where(server => server != master).ToList();
        if (_schedule.TryPollReplicas(master.Track, others.Select(other => other.Track), shard.AwaitsReplica))
        {
            await AskReplicasAsync(others, reading.Info);
        }

        var tracks = others.ConvertAll(other => other.Take());
        _pace.Advance(master.Track, tracks, shard.BufferLimit, shard.AwaitsReplica, shard.Policy);
        var reachable = others.Where(other => !other.IsUnreachable).Select(other => other.Track);
        Relieve(_pressure.Advance(master.Track, reachable, shard.Policy));
        await ActAsync(shard, master);
        if (StrandedClients.IsAffected(reading.Info))
        {
            // Check all servers, as a former master can have stranded clients too.
            others.Append(master).ToList().ForEach(server => server.DropStrandedClients(() => Now));
        }

        return _pace.Share < 1 ? TimeSpan.Zero : _pace.LookAgain;
    }

    /// <summary>Sends the remedies without awaiting them, as a busy server must not delay the next pause.</summary>
    void Relieve(List<Remedy> remedies)
    {
        foreach (var server in _servers.Values)
        {
            server.Send(remedies.FindAll(remedy => remedy.Server == server.Track));
        }

        var (pressure, toCompact) = (_pressure.Pressure, _pressure.ToCompact);
        if (pressure != Pressured?.Pressure || !toCompact.SequenceEqual(Pressured?.ToCompact ?? []))
        {
            Pressured = pressure is null ? null : new(index, pressure, toCompact);
            onChange();
        }
    }

    /// <summary>
    /// Polls the replicas, waiting only briefly: one that loads or hangs must not delay the next pause.
    /// </summary>
    /// <remarks>A later poll picks up late replies.</remarks>
    async Task AskReplicasAsync(List<PolledServer> replicas, RedisInfo master)
    {
        replicas.ForEach(replica => replica.Take());
        var polls = replicas.FindAll(replica => replica.Asking is null)
            .ConvertAll(replica => replica.Asking = AskAsync(replica, master));
        await Task.WhenAny(Task.WhenAll(polls), Task.Delay(ReplicaAnswersWithin, time));
    }

    void Update(GuardedShard shard)
    {
        var gone = _servers.Keys.Except(shard.Servers.Select(one => one.Server.PodUid)).ToList();
        gone.ForEach(uid => _servers.Remove(uid));
        _master = _master is not null && _servers.ContainsValue(_master) ? _master : null;
        foreach (var (server, limit, volume, endsForks) in shard.Servers)
        {
            var watched = _servers.GetValueOrDefault(server.PodUid) ?? new PolledServer(server.Pod, Interventions);
            _servers[server.PodUid] = watched;
            watched.Commands = new GuardCommands(redis, server, shard.Login);
            watched.Track.Limit = limit;
            watched.Track.AppendsOnly = shard.AppendsOnly;
            watched.Track.MaxMemory = shard.Policy.MaxMemory;
            watched.Track.Files.Volume = volume;
            watched.Track.Files.PodEndsForks = endsForks;
        }
    }

    /// <summary>
    /// Returns the master that uses the most memory, as a new, empty server is a master until attached.
    /// </summary>
    async Task<PolledServer?> FindMasterAsync()
    {
        var servers = _servers.Values.ToList();
        var answers = await Task.WhenAll(servers.Select(server => AskAsync(server, master: null)));
        return (
            from one in servers.Zip(answers)
            let info = one.Second?.Reading.Info
            where info is { IsMaster: true }
            orderby info.UsedMemory descending
            select one.First).FirstOrDefault();
    }

    async Task<Answer?> AskAsync(PolledServer server, RedisInfo? master)
    {
        try
        {
            var reading = await server.Commands.AskAsync();
            return new Answer(Now, reading, master?.MasterOffset ?? 0);
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            return null;
        }
    }

    async Task<Reading> PaceAsync(PolledServer master)
    {
        var open = Now - _heldSince < LongestHold ? TimeSpan.Zero : ShardPace.Cycle * _pace.Share;
        var (began, pause) = (Now, ShardPace.Cycle - open);
        var rest = _pausedUntil > began ? _pausedUntil - began : pause;
        var reading = await master.Commands.PaceAsync(rest, open, pause);
        Paused += Now - began > open ? Now - began - open : TimeSpan.Zero;
        _pausedUntil = Now + pause;
        master.Stranded.RecordPause(_pausedUntil);
        return reading;
    }

    async Task ActAsync(GuardedShard shard, PolledServer master)
    {
        var exhausted = _pace.Budgets.Where(budget => budget.IsExhausted).Select(budget => budget.Server);
        var holding = _pace.LongPauses.HeldFor;
        _exhaustedAt = holding is null ? _exhaustedAt : Now;
        foreach (var server in exhausted)
        {
            _exhaustedAt = Now;
            holding = await TryGiveUpAsync(shard, server) ? holding : server;
        }

        _heldSince = holding is null ? null : _heldSince ?? Now;
        await DelayCopiesAsync(shard, master);
        if (holding is not null && _delay == TimeSpan.Zero)
        {
            Report(Trouble?.Cause == SlowCause.Stopped ? Trouble : GuardWords.OfStopped(index, holding));
        }
        else if (_pace.Share < 1)
        {
            // Keep the first reported cause for as long as it applies, so that the status is written only once.
            var isOver = Trouble is null
                || (Trouble.Cause is SlowCause.CopyGivenUp or SlowCause.Stopped
                    && _pace.Copies.Failures == 0 && Now - _exhaustedAt > ReportedFor);
            Report(isOver ? GuardWords.OfSlowed(index, _pace.Budgets[0]) : Trouble);
        }
    }

    /// <summary>Tries to abort a server's fork. Returns false if the fork continues, so writes must stop.</summary>
    async Task<bool> TryGiveUpAsync(GuardedShard shard, ServerTrack forking)
    {
        var server = _servers.Values.First(one => one.Track == forking);
        var (info, commands) = (forking.Info, server.Commands);
        var fork = info.Number("total_forks");
        if (server.GivenUp is var (given, endsBy) && given == fork)
        {
            return forking.AnsweredAt < endsBy;
        }

        if (forking.IsSendingKeys)
        {
            // Set the sync delay before aborting, as a replica retries at once.
            _pace.Copies.RecordAbort(Now, isOfMaster: info.IsMaster);
            await DelayCopiesAsync(shard, _master!);
            await (info.IsForkingForSlots ? commands.CancelMoveAsync() : commands.DropCopiesAsync(info));
            server.GivenUp = (fork, Now + ForkEndsWithin);
        }
        else if (forking.IsUnmeasuredReplica)
        {
            // Only this replica is at risk, not the master, so writes continue.
            return true;
        }
        else if (forking.Files.TryPutOff(Now, info))
        {
            // Not awaited: a replica that is blocked on its disk must not delay the next pause.
            _ = commands.EndForkAsync(fork);
            server.GivenUp = (fork, Now + PodObeysWithin);
        }
        else
        {
            return false;
        }

        GivenUp++;
        if (_delay == TimeSpan.Zero)
        {
            Report(GuardWords.OfGivenUp(index, forking));
        }

        return true;
    }

    /// <summary>
    /// Raises the master's full sync delay as a backoff. A reconcile resets it once no longer reported.
    /// </summary>
    async Task DelayCopiesAsync(GuardedShard shard, PolledServer master)
    {
        var delay = shard.AwaitsReplica ? _pace.Copies.Delay : TimeSpan.Zero;
        if (delay > _delay)
        {
            Report(GuardWords.OfDelayed(index, master.Track, delay));
            await master.Commands.DelayCopiesAsync(delay);
        }
        else if (delay == TimeSpan.Zero && Trouble?.Cause == SlowCause.CopiesDelayed)
        {
            Report(null);
        }

        _delay = delay;
    }

    void Report(SlowedShard? trouble)
    {
        _troubledAt = Now;
        if (trouble != Trouble)
        {
            Trouble = trouble;
            onChange();
        }
    }
}
