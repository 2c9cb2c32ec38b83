using Slotwise.Bench.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests;

namespace Slotwise.Bench.History;

/// <summary>Counts an archiver's requests through a whole minute in which retention deletes without a break.</summary>
static class HistoryRequests
{
    const int ExpiredFiles = 100;
    const string Run = "00000000";

    static readonly BackupOwner Owner = BackupOwner.Of("bench", "bench", DateTimeOffset.UnixEpoch);

    public static async Task MeasureAsync(LocalCluster cluster, int keys, CancellationToken token)
    {
        using var files = new StoreAddress($"{cluster.Nodes[0].Server.Folder}/store").Open();
        using var store = new CountingStore(files);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        AddExpired(files, token);
        var limits = new ArchiveLimits { SweepInterval = TimeSpan.Zero };
        var running = new Archiver(cluster.ListAsync, store, "bench", Owner) { Limits = limits }.RunAsync(stop.Token);
        await LocalCluster.UntilAsync(
            () => Task.FromResult(files.List(HistoryNames.OfHour(Owner, 0), token).Count() < ExpiredFiles));

        var before = store.Requests;
        var writing = FollowBenchmark.WriteAsync(cluster, keys, 60);
        await Task.Delay(TimeSpan.FromMinutes(1), token);
        Report.Alone("requests while retention deletes", store.Requests - before, "a minute");
        await writing;
        await stop.CancelAsync();
        await running;
    }

    static void AddExpired(IStore files, CancellationToken token)
    {
        for (var stamp = 0; stamp < ExpiredFiles; stamp++)
        {
            files.Put(HistoryNames.OfSegment(Owner, new(stamp + 1, Run), new(stamp, Run)), new byte[1], token);
        }

        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var index = new HistoryIndex("bench", Run, now, new(now, Run), KeyCheck: null) { KeptFrom = now };
        var packed = HistoryDocument.Serialize(index, HistoryFormatJson.Default.HistoryIndex);
        files.Put(HistoryNames.OfIndex(Owner, Run, 1), packed, token);
    }
}
