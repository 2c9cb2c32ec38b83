using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// The loop that polls the servers of one shard, and does what <see cref="ShardPressure"/> and
/// <see cref="WriteThrottle"/> decide.
/// </summary>
/// <param name="first">The shard's initial state, from the last reconcile.</param>
/// <param name="idleInterval">The shortest poll interval while writes pose no risk.</param>
/// <param name="onChange">Called when there is something new to report.</param>
/// <param name="onFault">Called with an unexpected exception, after which the loop starts afresh.</param>
sealed class ShardGuard(
    int index,
    GuardedShard first,
    IRedisServers redis,
    TimeProvider time,
    Func<TimeSpan> idleInterval,
    Action onChange,
    Action<Exception> onFault)
{
    /// <summary>
    /// How long throttling stays reported, so that frequent AOF forks do not make the condition flap.
    /// </summary>
    static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long writes may be stopped for a fork that cannot be aborted. After that, the fork counts as hung, and
    /// writes resume, throttled.
    /// </summary>
    static readonly TimeSpan LongestHold = TimeSpan.FromSeconds(30);

    static readonly TimeSpan ForkExitTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a pod's start.sh may take to kill a fork on request. After that, the memory guard assumes that it
    /// cannot, as with set-proc-title no.
    /// </summary>
    static readonly TimeSpan ForkKillTimeout = WriteThrottle.Cycle * 1.5;

    static readonly TimeSpan ReplicaPollTimeout = TimeSpan.FromMilliseconds(20);

    static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);

    readonly long _started = time.GetTimestamp();
    readonly PollSchedule _schedule = new(idleInterval);
    readonly SortedDictionary<string, PolledServer> _servers = new(StringComparer.Ordinal);
    volatile GuardedShard? _shard = first;
    volatile TaskCompletionSource _wakeUp = new();
    WriteThrottle _throttle = new();
    ShardPressure _pressure = new();
    PolledServer? _master;
    TimeSpan _pausedUntil;
    TimeSpan _reportedAt;
    TimeSpan? _heldSince;
    TimeSpan _exhaustedAt;
    TimeSpan _delay;

    /// <summary>Why writes were throttled or a fork aborted within the last minute; null if neither happened.</summary>
    public ThrottledShard? Throttling { get; private set; }

    /// <summary>
    /// The shard's recent memory pressure and its cause, such as fragmentation; null if there was none.
    /// </summary>
    public PressuredShard? Pressured { get; private set; }

    public Interventions Interventions { get; } = new();

    public TimeSpan Paused { get; private set; }

    public int AbortedForks { get; private set; }

    /// <summary>Whether writes are currently consuming a memory budget, such as a fork's headroom.</summary>
    public bool IsActive => _throttle.Budgets is not [];

    TimeSpan Now => time.GetElapsedTime(_started);

    /// <summary>Updates the shard's state from a reconcile. Null stops the loop.</summary>
    public void SetShard(GuardedShard? shard)
    {
        var mustWake = shard?.AwaitsReplica != _shard?.AwaitsReplica;
        _shard = shard;
        if (mustWake)
        {
            _wakeUp.TrySetResult();
        }
    }

    /// <summary>Guards the shard until it is set to null. Never throws.</summary>
    public async Task RunAsync()
    {
        while (_shard is not null)
        {
            try
            {
                await PollUntilStoppedAsync();
            }
#pragma warning disable CA1031 // nobody awaits this loop, and the shard must not stay unguarded
            catch (Exception e)
#pragma warning restore CA1031
            {
                onFault(e);

                // What the guard has derived so far may be the cause, so it measures everything again.
                (_throttle, _pressure, _master) = (new(), new(), null);
                _servers.Clear();
                await Task.Delay(RestartDelay, time);
            }
        }
    }

    async Task PollUntilStoppedAsync()
    {
        while (_shard is { } shard)
        {
            _wakeUp = new();
            var nextPoll = await TryPollShardAsync(shard);
            if (Throttling is { Cause: not ThrottleCause.CopiesDelayed } && Now - _reportedAt > ReportedFor)
            {
                Report(null);
            }

            if (Interventions.TryBeginReport(Now, mayHaveOthers: _pressure.HasStalledBus(Now)))
            {
                onChange();
            }

            if (nextPoll != TimeSpan.Zero)
            {
                var idle = _schedule.IdleInterval(_servers.Values.Select(server => server.Tracker));
                var wait = nextPoll < idle ? nextPoll.Value : idle;
                await Task.WhenAny(Task.Delay(wait, time), _wakeUp.Task);
            }
        }
    }

    async Task<TimeSpan?> TryPollShardAsync(GuardedShard shard)
    {
        try
        {
            return await PollShardAsync(shard);
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            // A master closes the connection after a handover. Poll again soon, as its successor may fork at once.
            _master = null;
            return IsActive || _throttle.NextPoll is not null ? WriteThrottle.Cycle / 4 : null;
        }
    }

    /// <summary>Polls the shard once and acts. Returns the delay until the next poll; null if not urgent.</summary>
    async Task<TimeSpan?> PollShardAsync(GuardedShard shard)
    {
        Update(shard);
        var master = _master ??= await FindMasterAsync();
        if (master is null)
        {
            return null;
        }

        // A terminating master may have the last copy, and too little time left to wait.
        _throttle.FullSyncs.LongestDelay = master.IsTerminating ? TimeSpan.Zero : shard.LongestSyncDelay;
        var reading = await (_throttle.OpenFraction < 1 ? ThrottleAsync(master) : master.Commands.PollAsync());
        master.Add(new(Now, reading, MasterOffset: 0));
        if (!reading.Info.IsMaster)
        {
            _master = null;
            return WriteThrottle.Cycle / 4;
        }

        var others = _servers.Values.Where(server => server != master).ToList();
        if (_schedule.TryPollReplicas(master.Tracker, others.Select(other => other.Tracker), shard.AwaitsReplica))
        {
            await PollReplicasAsync(others, reading.Info);
        }

        var trackers = others.ConvertAll(other => other.CollectPoll());
        _throttle.Advance(master.Tracker, trackers, shard.BufferLimit, shard.AwaitsReplica, shard.Policy);
        var reachable = others.Where(other => !other.IsUnreachable).Select(other => other.Tracker);
        SendRemedies(_pressure.Advance(master.Tracker, reachable, shard.Policy));
        await ActAsync(shard, master);
        if (StrandedClients.IsAffected(reading.Info))
        {
            // Check all servers, as a former master can have stranded clients too.
            others.Append(master).ToList().ForEach(server => server.DropStrandedClients(() => Now));
        }

        return _throttle.OpenFraction < 1 ? TimeSpan.Zero : _throttle.NextPoll;
    }

    /// <summary>Sends the remedies without awaiting them, as a busy server must not delay the next pause.</summary>
    void SendRemedies(List<Remedy> remedies)
    {
        foreach (var server in _servers.Values)
        {
            server.Send(remedies.FindAll(remedy => remedy.Server == server.Tracker));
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
    async Task PollReplicasAsync(List<PolledServer> replicas, RedisInfo master)
    {
        replicas.ForEach(replica => replica.CollectPoll());
        var polls = replicas.FindAll(replica => replica.PendingPoll is null)
            .ConvertAll(replica => replica.PendingPoll = PollAsync(replica, master));
        await Task.WhenAny(Task.WhenAll(polls), Task.Delay(ReplicaPollTimeout, time));
    }

    void Update(GuardedShard shard)
    {
        var gone = _servers.Keys.Except(shard.Servers.Select(one => one.Server.PodUid)).ToList();
        gone.ForEach(uid => _servers.Remove(uid));
        _master = _master is not null && _servers.ContainsValue(_master) ? _master : null;
        foreach (var guarded in shard.Servers)
        {
            var (server, limit, volume, killsForks) = guarded;
            if (!_servers.TryGetValue(server.PodUid, out var polled))
            {
                _servers[server.PodUid] = polled = new PolledServer(server.Pod, Interventions);
                _throttle.FullSyncs.RecordNewPod();
            }

            polled.IsTerminating = guarded.IsTerminating;
            polled.Commands = new GuardCommands(redis, server, shard.Login);
            polled.Tracker.Limit = limit;
            polled.Tracker.IsAofEnabled = shard.IsAofEnabled;
            polled.Tracker.MaxMemory = shard.Policy.MaxMemory;
            polled.Tracker.Persistence.Volume = volume;
            polled.Tracker.Persistence.PodKillsForks = killsForks;
        }
    }

    /// <summary>
    /// Returns the master that uses the most memory, as a new, empty server is a master until attached.
    /// </summary>
    async Task<PolledServer?> FindMasterAsync()
    {
        var servers = _servers.Values.ToList();
        var answers = await Task.WhenAll(servers.Select(server => PollAsync(server, master: null)));
        return (
            from one in servers.Zip(answers)
            let info = one.Second?.Reply.Info
            where info is { IsMaster: true }
            orderby info.UsedMemory descending
            select one.First).FirstOrDefault();
    }

    async Task<PollResult?> PollAsync(PolledServer server, RedisInfo? master)
    {
        try
        {
            var reading = await server.Commands.PollAsync();
            return new PollResult(Now, reading, master?.MasterOffset ?? 0);
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            return null;
        }
    }

    async Task<PollReply> ThrottleAsync(PolledServer master)
    {
        var open = Now - _heldSince < LongestHold ? TimeSpan.Zero : WriteThrottle.Cycle * _throttle.OpenFraction;
        var (began, pause) = (Now, WriteThrottle.Cycle - open);
        var rest = _pausedUntil > began ? _pausedUntil - began : pause;
        var reading = await master.Commands.ThrottleAsync(rest, open, pause);
        Paused += Now - began > open ? Now - began - open : TimeSpan.Zero;
        _pausedUntil = Now + pause;
        master.Stranded.RecordPause(_pausedUntil);
        return reading;
    }

    async Task ActAsync(GuardedShard shard, PolledServer master)
    {
        var exhausted = _throttle.Budgets.Where(budget => budget.IsExhausted).Select(budget => budget.Server);
        var holding = _throttle.LongPauses.HeldFor;
        _exhaustedAt = holding is null ? _exhaustedAt : Now;
        foreach (var server in exhausted)
        {
            _exhaustedAt = Now;
            holding = await TryAbortForkAsync(shard, server) ? holding : server;
        }

        _heldSince = holding is null ? null : _heldSince ?? Now;
        await DelayFullSyncsAsync(shard, master);
        if (holding is not null && _delay == TimeSpan.Zero)
        {
            Report(Throttling?.Cause == ThrottleCause.Stopped ? Throttling : GuardMessages.ForStopped(index, holding));
        }
        else if (_throttle.OpenFraction < 1)
        {
            // Keep the first reported cause of throttling while it applies, so that the status is written only once.
            var isOver = Throttling is null
                || (Throttling.Cause is ThrottleCause.CopyAborted or ThrottleCause.Stopped
                    && _throttle.FullSyncs.Failures == 0 && Now - _exhaustedAt > ReportedFor);
            Report(isOver ? GuardMessages.ForThrottled(index, _throttle.Budgets[0]) : Throttling);
        }
    }

    /// <summary>Tries to abort a server's fork. Returns false if writes must stop for it instead.</summary>
    async Task<bool> TryAbortForkAsync(GuardedShard shard, MemoryTracker forking)
    {
        var server = _servers.Values.First(one => one.Tracker == forking);
        var (info, commands) = (forking.Info, server.Commands);
        var fork = info.Number("total_forks");
        if (server.AbortedFork is var (aborted, exitsBy) && aborted == fork)
        {
            return forking.AnsweredAt < exitsBy;
        }

        if (forking.IsSendingKeys)
        {
            // Set the sync delay before aborting, as a replica retries at once.
            _throttle.FullSyncs.RecordAbort(Now, isOfMaster: info.IsMaster);
            await DelayFullSyncsAsync(shard, _master!);
            await (info.IsForkingForSlots ? commands.CancelMoveAsync() : commands.AbortFullSyncsAsync(info));
            server.AbortedFork = (fork, Now + ForkExitTimeout);
        }
        else if (forking.IsUnmeasuredReplica)
        {
            // Running out of memory would kill only this replica, not the master, so writes continue.
            return true;
        }
        else if (forking.Persistence.TryPostpone(Now, info))
        {
            // Not awaited: a replica that is blocked on its disk must not delay the next pause.
            _ = commands.KillForkAsync(fork);
            server.AbortedFork = (fork, Now + ForkKillTimeout);
        }
        else
        {
            return false;
        }

        AbortedForks++;
        if (_delay == TimeSpan.Zero)
        {
            Report(GuardMessages.ForAborted(index, forking));
        }

        return true;
    }

    /// <summary>
    /// Raises the master's repl-diskless-sync-delay as a backoff after failed full syncs, and resets it afterwards. On
    /// a server that this guard no longer sees as the master, a reconcile resets it once no delay is reported.
    /// </summary>
    async Task DelayFullSyncsAsync(GuardedShard shard, PolledServer master)
    {
        var delay = shard.AwaitsReplica ? _throttle.FullSyncs.Delay : TimeSpan.Zero;
        if (delay == _delay && (delay > TimeSpan.Zero) == (Throttling?.Cause == ThrottleCause.CopiesDelayed))
        {
            return;
        }

        // Report first, so that a reconcile does not undo the new value.
        Report(delay > TimeSpan.Zero ? GuardMessages.ForDelayed(index, master.Tracker, delay) : null);
        if (master.Tracker.Settings.GetValueOrDefault(FullSyncBlock.DelayDirective) != FullSyncBlock.InfiniteDelay)
        {
            await master.Commands.DelayFullSyncsAsync(delay > shard.Policy.SyncDelay ? delay : shard.Policy.SyncDelay);
        }

        _delay = delay;
    }

    void Report(ThrottledShard? throttling)
    {
        _reportedAt = Now;
        if (throttling != Throttling)
        {
            Throttling = throttling;
            onChange();
        }
    }
}
