using System.Globalization;
using System.Text;
using Slotwise.Simulation.Redis.Commands;
using Slotwise.Simulation.Redis.Replication;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>
/// The forks in which a master copies its keys to replicas, and the memory that they take under a flood of writes. The
/// flood is only counted: it changes pages, and no key. The kernel kills the whole container at its limit.
/// </summary>
sealed class ServerFork(ServerProcess server)
{
    /// <summary>As measured with values of 100 to 1,000 bytes.</summary>
    const double BytesPerWrite = 2 * 4096;

    /// <summary>The writes that wait in the clients' pipelines while the server is paused.</summary>
    const int WaitingWrites = 100;

    static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    /// <summary>A fork tells its pages seldom, and the server reads that a second later.</summary>
    static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(2);

    static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(1);

    readonly List<(ReplicationLink Link, TimeSpan Ends)> _copies = [];
    TimeSpan _countedAt;
    double _writes;
    int _count;
    (TimeSpan At, double Writes, long Resident) _began;
    (TimeSpan At, long Copied, double Progress) _report;

    bool IsRunning => _copies.Exists(copy => copy.Link.IsOpenAtMaster && server.Now < copy.Ends);

    /// <summary>A page is copied once, so later writes find fewer pages to copy.</summary>
    long Copied =>
        (long)(_began.Resident * (1 - Math.Exp(-(_writes - _began.Writes) * BytesPerWrite / _began.Resident)));

    bool IsFlooded => server.World.Flood > 0 && server.Replication.IsOff && server.Data.Keys.Count > 0;

    public void Begin(ReplicationLink link, TimeSpan duration)
    {
        CountWrites();
        var isNew = !IsRunning;
        _copies.RemoveAll(_ => isNew);
        _copies.Add((link, server.Now + duration));
        if (isNew)
        {
            (_began, _report) = ((server.Now, _writes, ServerMemory.Used(server)), (server.Now, 0, 0));
            Watch(++_count, server.Now);
        }
    }

    /// <summary>Adds the flood's writes since the last call. A pause calls it before it begins or ends.</summary>
    public void CountWrites(bool isPauseOver = false)
    {
        _writes += !IsFlooded ? 0
            : isPauseOver ? WaitingWrites
            : server.Data.ArePaused ? 0
            : server.World.Flood * (server.Now - _countedAt).TotalSeconds;
        _countedAt = server.Now;
    }

    public void AppendInfo(StringBuilder text)
    {
        CountWrites();
        text.Append(CultureInfo.InvariantCulture, $"rdb_bgsave_in_progress:{(IsRunning ? 1 : 0)}\r\n");
        text.Append(CultureInfo.InvariantCulture, $"rdb_changes_since_last_save:{(long)_writes}\r\n");
        text.Append(CultureInfo.InvariantCulture, $"total_forks:{_count}\r\n");
        if (IsRunning)
        {
            text.Append(CultureInfo.InvariantCulture, $"rdb_current_bgsave_time_sec:{SecondsSince(_began.At)}\r\n");
            text.Append(CultureInfo.InvariantCulture, $"current_cow_size:{_report.Copied}\r\n");
            text.Append(CultureInfo.InvariantCulture, $"current_cow_size_age:{SecondsSince(_report.At)}\r\n");
            text.Append(CultureInfo.InvariantCulture, $"current_fork_perc:{_report.Progress * 100:0.00}\r\n");
        }
    }

    long SecondsSince(TimeSpan at) => (long)(server.Now - at).TotalSeconds;

    /// <summary>Without a flood a fork takes nothing, and needs no timer.</summary>
    void Watch(int number, TimeSpan nextReport)
    {
        if (number != _count || !IsRunning || !IsFlooded)
        {
            return;
        }

        CountWrites();
        if (ServerMemory.Used(server) + Copied > server.World.MemoryLimitOf(server))
        {
            server.ExhaustMemory();
            return;
        }

        if (server.Now >= nextReport)
        {
            var report = (server.Now, Copied, (server.Now - _began.At) / (_copies[^1].Ends - _began.At));
            server.After(ReportDelay, () => _report = number == _count ? report : _report);
            nextReport = server.Now + ReportEvery;
        }

        server.After(Tick, () => Watch(number, nextReport));
    }
}
