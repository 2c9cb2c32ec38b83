using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>Hours of indexes, audits and retention, by a simulated clock.</summary>
public sealed class LongHistoryTests : IDisposable
{
    const long Start = SimulatedArchive.Start;
    const int Hour = HistoryNames.Hour;

    readonly SimulatedArchive _archive = new();

    HistoryCatalogue Catalogue => new(_archive, default);

    HistorySummary Outline => Catalogue.List(null, error => throw error).Single().Outline;

    public void Dispose() => _archive.Dispose();

    [Fact(Explicit = true)]
    public void No_minute_has_over_30_requests_while_retention_deletes()
    {
        _archive.Wait(TimeSpan.FromHours(1), default);
        _archive.Pass(TimeSpan.FromHours(25), segmentSeconds: 120);
        _archive.Requests.Clear();

        _archive.SweepFor(TimeSpan.FromHours(2.2));

        var requests = _archive.Requests.ToList();
        var most =
            requests.Select((at, index) => requests.Skip(index).TakeWhile(one => one < at.AddMinutes(1)).Count());
        Assert.InRange(most.Max(), 27, 30);
        Assert.DoesNotContain(_archive.Files.Keys, name => HistoryNames.FindStamp(name) < Start + Hour);
        Assert.Null(_archive.Context.Problems.Worst);
        Assert.True(Assert.Single(Outline.Ranges).From <= _archive.Now.AddDays(-1));
    }

    [Fact]
    public void Seconds_that_lack_a_file_are_not_listed_until_it_is_back()
    {
        _archive.Pass(TimeSpan.FromMinutes(130), segmentSeconds: 20);
        var lost = _archive.Files
            .Where(file => HistoryNames.FindStamp(file.Key) is Start or Start + (2 * Hour) + 100)
            .ToList();
        lost.ForEach(file => _archive.Delete(file.Key, default));
        var deletedAt = _archive.Now;

        _archive.Sweep.Sweep();

        Assert.Contains("no longer listed", _archive.Context.Problems.Worst!.Message);
        Assert.Equal(new(HistoryTime.Of(Start + Hour + 1), HistoryTime.Of(Start + (2 * Hour) + 80)), Outline.Ranges[0]);
        Assert.True(Outline.Ranges[1].From > deletedAt);
        Assert.Equal("files were missing from the store", Assert.Single(Outline.Gaps).Cause);

        _archive.Sweep.Sweep();
        Assert.Single(Outline.Gaps);
        lost.ForEach(file => _archive.Files[file.Key] = file.Value);
        Assert.Equal(deletedAt, Catalogue.Find(deletedAt).At);
        _archive.Sweep.Sweep();

        Assert.Equal(HistoryTime.Of(Start + 1), Assert.Single(Outline.Ranges).From);
    }
}
