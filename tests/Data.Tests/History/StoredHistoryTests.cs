using Slotwise.Data.Files;
using Slotwise.Data.History.Reading;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>
/// A history of format 1, which every later release has to restore. Redis 7.0 wrote it with two shards, through a
/// failover, a replaced archiver, an open slot and a flush. Each text file has the keys of one second.
/// </summary>
public sealed class StoredHistoryTests : IDisposable
{
    static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "History", "Format1");

    readonly TestStore _files = new() { Key = Key };

    public StoredHistoryTests()
    {
        foreach (var file in Directory.GetDirectories(Folder).SelectMany(Directory.GetFiles))
        {
            _files.Store.Put(Path.GetRelativePath(Folder, file), File.ReadAllBytes(file), default);
        }
    }

    static Streams.EncryptionKey Key { get; } = new("format 1"u8);

    HistoryCatalogue Catalogue => new(_files.Store, default);

    HistorySummary Outline => Catalogue.List("orders", error => throw error).Single().Outline;

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8", Explicit = true)]
    [InlineData("valkey 9", Explicit = true)]
    public async Task Format_1_restores(string server)
    {
        await using var cluster = await LocalCluster.StartAsync(server);
        var expected = Directory.GetFiles(Folder, "*.txt");
        Assert.Equal(3, expected.Length);
        foreach (var file in expected)
        {
            var moment = Catalogue.FindById(Path.GetFileNameWithoutExtension(file));
            Assert.Equal(moment.Id, Catalogue.Find(moment.At.AddMilliseconds(999).ToOffset(TimeSpan.FromHours(2))).Id);
            await cluster.FlushAsync();
            using var replayed = ArchiveRig.Replay(moment, _files, server);
            var result = await new Import(cluster.ListAsync).RunAsync(replayed.Files, default);

            Assert.Equal(File.ReadAllLines(file), await Contents.DescribeAsync(cluster.Masters));
            Assert.Equal(1, result.Expired);
        }
    }

    [Fact]
    public void A_time_that_is_not_offered_is_refused_with_the_nearest_ones()
    {
        var (ranges, gaps, _, _) = Outline;
        var choice = new MomentChoice([.. Catalogue.List(null, error => throw error)], own: null, damage: null);
        var end = ranges[^1].To;
        var now = end.AddHours(1);

        AssertRefused(ranges[0].From.AddSeconds(-1), "before the history", ranges[0].From);
        AssertRefused(gaps[0].From, "no archiver was running", ranges[0].To, ranges[1].From);
        AssertRefused(end.AddSeconds(1), "after the end", end);
        AssertRefused(now.AddSeconds(-3), "not in the store yet", end);
        AssertRefused(now.AddSeconds(1), "in the future", end);
        var unknown = Assert.Throws<TransferException>(() => Catalogue.Find(end, "cart"));
        Assert.Contains("no history of cart", unknown.Message);

        void AssertRefused(DateTimeOffset time, string words, params DateTimeOffset[] nearest)
        {
            var error = Assert.Throws<TransferException>(() => choice.ChooseAt(time, now));
            Assert.Contains(words, error.Message);
            Assert.EndsWith(string.Join(" or ", nearest.Select(HistoryTime.Format)), error.Message);
        }
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("short")]
    [InlineData("changed")]
    public void Each_missing_or_damaged_file_is_refused(string harm)
    {
        var end = Outline.ArchivedUntil!.Value;
        foreach (var file in _files.Store.List("_history.", default))
        {
            var path = Path.Combine(_files.Root, file.Name);
            var whole = File.ReadAllBytes(path);
            byte[] changed = [.. whole[..^20], (byte)~whole[^20], .. whole[^19..]];
            File.WriteAllBytes(path, harm == "short" ? whole[..^1] : changed);
            File.Move(path, harm == "missing" ? $"{path}.part" : path);

            var error =
                Assert.Throws<TransferException>(() => ArchiveRig.Replay(Catalogue.Find(end), _files, "redis 7.0"));

            Assert.True(error.Reason is Failure.BadFile or Failure.WrongKey or Failure.NoSuchBackup, error.Message);
            File.Delete($"{path}.part");
            File.WriteAllBytes(path, whole);
        }
    }

    [Fact]
    public void The_newest_time_is_refused_if_damage_hides_later_ones()
    {
        var segments = _files.Store.List("_history.", default).Select(file => file.Name).Order().ToList();
        var known = HistoryTime.Format(Outline.Ranges[0].To);
        _files.Store.Delete(segments[^2], default);

        var error = Assert.Throws<TransferException>(() => _files.NewestSecond);

        Assert.Contains("is missing", error.Message);
        Assert.EndsWith(known, error.Message);
    }

    [Fact]
    public void Only_the_wanted_shards_are_read()
    {
        var moment = Catalogue.Find(Outline.Ranges[0].To);
        _files.Store.Delete(moment.Second.Shards[1].Base.File, default);

        using var replayed = ArchiveRig.Replay(moment, _files, "redis 7.0", SlotSet.Of(7));

        Assert.Equal(SlotSet.Of(7), Assert.Single(replayed.Files).Slots);
    }

    [Fact]
    public void A_history_is_no_backup_no_folder_of_dumps_and_no_empty_store()
    {
        Assert.All(_files.Store.List("", default), file => Assert.Null(BackupId.Parse(file.Name)));
        Assert.Empty(_files.Store.List("orders-", default));
        Assert.Empty(_files.Ids);
        Assert.NotNull(StoreTraces.Find(_files.Store, "orders", default));
        Assert.NotNull(StoreTraces.Find(_files.Store, cluster: null, default));
        Assert.Null(StoreTraces.Find(_files.Store, "cart", default));
        using var input = new InputFiles(Key, new(), default);
        Assert.Contains("restore a time", Assert.Throws<TransferException>(() => input.Add(_files.Store, "")).Message);
    }
}
