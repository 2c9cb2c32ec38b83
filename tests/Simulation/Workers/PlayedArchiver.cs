using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Workers;

/// <summary>Notes each second in which it reaches all masters, and stores those while the store answers.</summary>
sealed class PlayedArchiver(RunWorld world, ContainerStart start) : Worker(world, start, Credentials.ArchiverUser)
{
    readonly List<DateTimeOffset> _spool = [];
    bool _hasStored;

    bool IsStoreDown => World.Simulator.Now < World.Backups.DownUntil;

    public override void Terminate() => World.Simulator.After(ArchiverObjects.ShutdownDelay, () => Exit(0, ""));

    public override bool Probe(string question) => _hasStored;

    public RespValue Answer(RedisCommand question)
    {
        var history = HistorySummary.Empty with
        {
            Ranges = World.History,
            ArchivedUntil = World.History.LastOrDefault()?.To,
        };
        var report = new ArchiveReport(World.Simulator.Time.GetUtcNow(), history)
        {
            Reason = IsStoreDown ? "StoreRefused" : null,
            Problem = IsStoreDown ? "the store refuses" : null,
        };
        return question.ArgumentText(1) == ReadFile(ArchiverObjects.UidKey)
            ? RespValue.Text(report.ToJson())
            : RespValue.Error("ERR another cluster");
    }

    protected override void Work()
    {
        if (FindMasters() is not null)
        {
            _spool.Add(DateTimeOffset.FromUnixTimeSeconds(World.Simulator.Time.GetUtcNow().ToUnixTimeSeconds()));
        }

        if (!IsStoreDown && _spool.Count > 0)
        {
            _spool.ForEach(Store);
            _spool.Clear();
            _hasStored = true;
        }
    }

    void Store(DateTimeOffset second)
    {
        var ranges = World.History;
        if (ranges is not [.., var last] || second > last.To.AddSeconds(1))
        {
            ranges.Add(new(second, second));
        }
        else if (second > last.To)
        {
            ranges[^1] = last with { To = second };
        }
    }
}
