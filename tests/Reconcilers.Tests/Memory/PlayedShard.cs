using Slotwise.Reconcilers.Memory;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Memory;

/// <summary>A master and its replica as INFO shows them, under clients that write as much as they may.</summary>
sealed class PlayedShard(long limit, long resident)
{
    public const long Mega = 1 << 20;

    const int ValueBytes = 1000;

    readonly MemoryTracker _master = new("master") { Limit = limit };
    readonly MemoryTracker _replica = new("replica") { Limit = limit };
    TimeSpan _now;
    TimeSpan _writtenAt;
    bool _isDump;
    double _writes;
    double _applied;
    double? _stalledAt;
    int _forks;
    long _lastCopied;
    (TimeSpan At, double Writes, TimeSpan Lasts)? _fork;
    (TimeSpan At, double Copied) _report;

    public WriteThrottle Pace { get; } = new();

    /// <summary>Writes a second, if nothing slows them.</summary>
    public double Rate { get; set; }

    /// <summary>What each write really copies.</summary>
    public double BytesPerWrite { get; set; } = 5000;

    /// <summary>Writes that get through after each pause, however short the time for them is.</summary>
    public int Waiting { get; set; } = 100;

    /// <summary>Writes a second that the replica can apply.</summary>
    public double ReplicaRate { get; set; } = double.PositiveInfinity;

    public long BufferLimit { get; set; } = 1 << 30;

    /// <summary>Whether the replica has asked for a copy, and waits for the fork.</summary>
    public bool IsReplicaWaiting { get; set; }

    public bool IsReplicaInSync { get; set; } = true;

    public bool PodEndsForks
    {
        set => _master.Persistence.PodKillsForks = _replica.Persistence.PodKillsForks = value;
    }

    /// <summary>What the master keeps from its append-only file.</summary>
    public long AofBuffer => (long)((_writes - _stalledAt) * ValueBytes ?? 0);

    public double Peak { get; private set; }

    public double LongestLag { get; private set; }

    public double LeastShare { get; set; } = 1;

    public double LongestWait { get; private set; }

    public bool WasExhausted { get; private set; }

    string ReplicaState => _isDump || (_fork is null && !IsReplicaWaiting) ? "online" : "wait_bgsave";

    double Copied => _fork is { } fork ? Math.Min(resident, (_writes - fork.Writes) * BytesPerWrite) : 0;

    /// <summary>The master forks for its replica, until that has the copy or the copy is given up.</summary>
    public void Copy(double seconds)
    {
        (IsReplicaInSync, _applied) = (false, _writes);
        Run(0.5);
        (_fork, _report, _forks) = ((_now, _writes, TimeSpan.FromSeconds(seconds)), (_now, Mega), _forks + 1);
        for (var end = _now + _fork.Value.Lasts; _now < end && (_isDump || !WasExhausted);)
        {
            Step();
        }

        _lastCopied = WasExhausted ? _lastCopied : (long)Copied + _forks;
        _fork = null;
    }

    /// <summary>The same for a file, in a pod that cannot end the fork.</summary>
    public void Dump(double seconds)
    {
        _isDump = true;
        Copy(seconds);
    }

    /// <summary>The disk syncs for 2 s, and the master writes no file meanwhile.</summary>
    public void StallDisk()
    {
        _stalledAt = _writes;
        Run(2);
        _stalledAt = null;
    }

    public void Run(double seconds)
    {
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end;)
        {
            Step();
        }
    }

    void Step()
    {
        var time =
            Pace.OpenFraction < 1 ? WriteThrottle.Cycle : new[] { Pace.NextPoll, TimeSpan.FromSeconds(1) }.Min()!.Value;
        _now += time;
        LongestWait = Math.Max(LongestWait, Pace.OpenFraction < 1 ? (_now - _writtenAt).TotalSeconds : 0);
        if (Pace.LongPauses.HeldFor is null && !(_isDump && WasExhausted))
        {
            _writtenAt = _now;
            _writes += Math.Max(
                Rate * time.TotalSeconds * Pace.OpenFraction, Pace.OpenFraction < 1 && Rate > 0 ? Waiting : 0);
        }

        _applied = _fork is not null ? _applied : Math.Min(_writes, _applied + (ReplicaRate * time.TotalSeconds));
        _report = _now - _report.At >= TimeSpan.FromSeconds(4) ? (_now, Copied) : _report;
        Peak = Math.Max(Peak, resident + Copied + AofBuffer);
        LongestLag = Math.Max(LongestLag, (_writes - _applied) * ValueBytes);
        _master.Add(_now, RedisInfo.Parse(MasterInfo()));
        _replica.Add(_now, RedisInfo.Parse(ReplicaInfo()), (long)(_writes * ValueBytes));
        Pace.Advance(_master, [_replica], BufferLimit, awaitsReplica: !IsReplicaInSync, new(0, []));
        LeastShare = Math.Min(LeastShare, Pace.OpenFraction);
        WasExhausted |= Pace.Budgets.Any(budget => budget.IsExhausted);
    }

    string MasterInfo() => FormattableString.Invariant($"""
        role:master
        used_memory:{resident + AofBuffer}
        aof_buffer_length:{AofBuffer}
        total_forks:{_forks}
        rdb_changes_since_last_save:{(long)_writes}
        repl_backlog_active:1
        master_repl_offset:{(long)(_writes * ValueBytes)}
        mem_clients_slaves:{(long)((_writes - _applied) * ValueBytes)}
        connected_slaves:1
        slave0:ip=10.0.0.2,port=6379,state={ReplicaState},offset=0,lag=0
        rdb_bgsave_in_progress:{(_fork is null ? 0 : 1)}
        rdb_current_bgsave_time_sec:{(long?)(_now - _fork?.At)?.TotalSeconds ?? -1}
        rdb_last_cow_size:{_lastCopied}
        current_cow_size:{(long)_report.Copied}
        current_cow_size_age:{(long)(_now - _report.At).TotalSeconds}
        current_fork_perc:{100 * ((_now - _fork?.At) / _fork?.Lasts) ?? 0:0.00}
        """);

    string ReplicaInfo() => FormattableString.Invariant($"""
        role:slave
        master_link_status:{(IsReplicaInSync ? "up" : "down")}
        repl_backlog_active:1
        master_repl_offset:{(long)(_applied * ValueBytes)}
        slave_repl_offset:{(long)(_applied * ValueBytes)}
        """);
}
