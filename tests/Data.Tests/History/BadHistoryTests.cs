using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;

namespace Slotwise.Data.Tests.History;

/// <summary>A history that could not be restored says so, although its archiver keeps up.</summary>
public sealed class BadHistoryTests
{
    [Fact]
    public async Task Ordered_bases_that_fail_are_reported_until_they_are_stored()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        var archiver = rig.Start();
        await archiver.AwaitSecondAsync();
        var first = archiver.Report.OldestBaseAt;
        rig.Cluster.MemoryLimit = 1;
        await archiver.AwaitSecondAsync();
        var ordered = await archiver.AwaitSecondAsync();

        rig.Orders = new() { BasesAfter = ordered };

        await ArchiveRig.UntilAsync(() => archiver.Report.FailingBases is not null);
        await archiver.AwaitSecondAsync();
        Assert.Equal(first, archiver.Report.OldestBaseAt);
        rig.Cluster.MemoryLimit = null;
        await ArchiveRig.UntilAsync(() => archiver.Report is { FailingBases: null } now && now.OldestBaseAt >= ordered);
        await archiver.AwaitSecondAsync();
        Assert.Equal(2, rig.Bases);
    }

    [Fact]
    public async Task A_base_that_only_a_server_can_read_is_reported_at_once_and_replayed_unchanged()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        var tooLong = new byte[Rdb.RdbInput.MaxBuffered + 1];
        await rig.Cluster.RunAsync("SET", tooLong, 1);
        await rig.Cluster.RunAsync("SET", "based", 1);
        var archiver = rig.Start();

        await archiver.AwaitSecondAsync();

        Assert.Matches("^a base from redis 7.0.* has a key or packed value of", archiver.Report.UnreadableBase);
        await rig.Cluster.RunAsync("DEL", tooLong);
        await rig.Cluster.RunAsync("SET", "later", 1);
        Assert.Equal(["based", "later"], rig.ReadKeys(await archiver.AwaitSecondAsync()));
        Assert.Equal((1, true), (rig.Bases, archiver.Report.UnreadableBase is not null));

        // A new archiver may be of a release that can read it, so it tries once more.
        await archiver.StopAsync();
        archiver = rig.Start();
        await ArchiveRig.UntilAsync(() => rig.Bases == 2 && archiver.Report.UnreadableBase is null);
    }

    [Fact]
    public void A_missing_base_is_listed_at_once_and_noticed_by_the_archiver_within_a_minute()
    {
        using var archive = new SimulatedArchive();
        var catalogue = new HistoryCatalogue(archive, default);
        archive.Pass(TimeSpan.FromMinutes(3), segmentSeconds: 20);
        Assert.Null(catalogue.FindMissingFiles(catalogue.List(null, error => throw error)[0]));
        var lostAt = archive.Now.AddMinutes(5);
        DateTimeOffset? noticedAt = null;
        string? listed = null;
        archive.OnRest = () =>
        {
            if (listed is null && archive.Now >= lostAt)
            {
                archive.Delete(archive.Files.Keys.Single(name => name.Contains(".base-")), default);
                listed = catalogue.FindMissingFiles(catalogue.List(null, error => throw error)[0]);
            }

            noticedAt ??= archive.Context.Problems.FindPersistent(Data.History.Archiving.ArchivePart.Files) is null
                ? null
                : archive.Now;
        };

        archive.SweepFor(TimeSpan.FromMinutes(7));

        Assert.Matches("cannot be restored, as the base .* is missing", listed);
        Assert.InRange(noticedAt!.Value, lostAt, lostAt.AddMinutes(1));
        var ranges = catalogue.List(null, error => throw error)[0].Outline.Ranges;
        Assert.True(Assert.Single(ranges).From > lostAt);
    }

    [Fact]
    public async Task A_check_replays_a_second_and_finds_a_damaged_base()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        await rig.Cluster.FillAsync(100);
        var archiver = rig.Start();
        var first = await archiver.AwaitSecondAsync();
        await rig.Cluster.RunAsync("SET", "later", 1);
        await archiver.AwaitSecondAsync();
        await archiver.StopAsync();

        var newest = Check(rig.Source with { WantsNewestSecond = true });
        Assert.Equal((101, 100), (newest.Keys, Check(rig.Source with { Time = first }).Keys));
        Assert.Equal(newest.At, Check(rig.Source with { Id = newest.Id }).At);

        var path = Path.Combine(rig.Files.Root, rig.Files.NewestSecond.Second.Shards[0].Base.File);
        var bytes = await File.ReadAllBytesAsync(path);
        bytes[^2] ^= 1;
        await File.WriteAllBytesAsync(path, bytes);
        var error = Assert.Throws<TransferException>(() => Check(rig.Source with { Time = first }));
        Assert.Equal(Failure.BadFile, error.Reason);

        static VerifiedSecond Check(RestoreSource source) => SecondCheck.Run(source, ns: null, new(), default);
    }

    [Fact]
    public void Neither_latest_nor_retention_lists_a_year_of_segments()
    {
        using var archive = new SimulatedArchive(days: 365);
        archive.Pass(TimeSpan.FromHours(3), segmentSeconds: 120);
        var start = archive.Now.AddDays(-366).ToUnixTimeSeconds();
        var keptFrom = start + HistoryNames.Hour;
        var earlier = archive.Keeper.Index with
        {
            Spans = [new(keptFrom, SimulatedArchive.Start, Since: keptFrom)],
            KeptFrom = keptFrom,
        };
        archive.Keeper.MergeRuns([new StoredRun([], earlier, Damage: null)], default);
        archive.Imagined = (start, SimulatedArchive.Start - 1);

        var latest = new RestoreFinder(archive, default).FindLatest(new() { AcceptsSeconds = true });
        Assert.Equal(archive.Now, latest.Moment!.At);
        archive.Sweep.Sweep();
        archive.Sweep.Sweep();

        // Of 6 million. The imagined segments are empty, so the audit also searches the year for a whole second.
        Assert.InRange(archive.Listed, 3000, 100_000);
    }
}
