using System.Text.Json;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Workers;

/// <summary>Copies the source's keys and obeys its orders, a phase a second. Its report is all it remembers.</summary>
sealed class PlayedFollower(RunWorld world, ContainerStart start, FollowTask task)
    : Worker(world, start, Credentials.FollowerUser)
{
    const string Question = "yes-replace";

    readonly string _ordersFile = task.OrdersKey();

    protected override void Work()
    {
        if (ReadFile(_ordersFile) is not { } text
            || FindMasters() is not { } masters
            || !masters.TrueForAll(MasterKeys.TakesWrites))
        {
            return;
        }

        var orders = JsonSerializer.Deserialize(text, FollowJson.Default.FollowOrders)!;
        var stored = masters.Read(FollowKeys.Report) ?? "null";
        var last = JsonSerializer.Deserialize(stored, FollowJson.Default.FollowReport);
        if (!orders.IsPromoted)
        {
            var report = (last?.Run == task.Run ? last : new FollowReport(task.Run)) with
            {
                At = World.Simulator.Time.GetUtcNow(),
                Generation = orders.Generation,
            };
            var next = report.Source is null ? Check(report, orders, masters) : Follow(report, orders, masters);
            masters.Set(FollowKeys.Report, next.ToJson());
        }
        else if (last is not null)
        {
            masters.OwnerOf(FollowKeys.Report).Data.Write(new WriteOperation(WriteKind.Delete, FollowKeys.Report));
        }
    }

    FollowReport Check(FollowReport report, FollowOrders orders, List<ServerProcess> masters)
    {
        var keys = masters.SelectMany(master => master.View.Keys.All).Select(entry => entry.Key);
        if (orders.Approval != Question && keys.Except([FollowKeys.Report, .. PlayedSource.Keys]).Any())
        {
            var problem = $"the cluster has keys: annotate it with slotwise.dev/replace-keys={Question}";
            return report with { Reason = "NeedsApproval", Problem = problem, ApprovalToken = Question };
        }

        return new FollowReport(task.Run)
        {
            At = report.At,
            Source = task.Follow.SourceName,
            Phase = FollowPhase.Copying,
            TotalKeys = PlayedSource.Keys.Count,
        };
    }

    FollowReport Follow(FollowReport report, FollowOrders orders, List<ServerProcess> masters)
    {
        if (report.Phase >= FollowPhase.Decided)
        {
            return report with { Phase = FollowPhase.Promoted };
        }

        Copy(PlayedSource.Keys.Take((int)report.CopiedKeys), masters);
        if (report.CopiedKeys < PlayedSource.Keys.Count)
        {
            return report with { CopiedKeys = report.CopiedKeys + 1 };
        }

        var finding = Hazard.CompactionRules with { SeenAt = report.At };
        Hazard[] hazards = task.Follow.Address == PlayedSource.Hazardous ? [finding] : [];
        return SwitchOver(report with { SyncedAt = report.At, TotalKeys = 0, Hazards = hazards }, orders);
    }

    FollowReport SwitchOver(FollowReport report, FollowOrders orders)
    {
        var source = World.Source;
        if (!orders.Promotes || report.UnacceptedHazards(orders.Accepted, orders.ClosesSource).Count > 0)
        {
            source.StoppedAt = null;
            return report with { Phase = FollowPhase.Streaming };
        }

        if (report.Phase != FollowPhase.Closing)
        {
            source.StoppedAt ??= World.Simulator.Now;
            return report with { Phase = FollowPhase.Closing };
        }

        source.IsDrained = true;
        int? token = orders.ClosesSource ? ReadOnlyMarker.FirstToken + 1 : null;
        return report with { Phase = FollowPhase.Decided, Token = token, LastWrites = SourceWrites.None };
    }

    void Copy(IEnumerable<string> keys, List<ServerProcess> masters)
    {
        var value = VersionedValue.Write(World.Source.Version);
        foreach (var key in keys.Where(key => masters.Read(key) != value))
        {
            masters.Set(key, value);
            World.Acknowledge(key, World.Source.Version, masters.OwnerOf(key).Address);
        }
    }
}
