using System.Collections.Concurrent;
using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Stores;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

/// <summary>
/// The clock and the store of an archiver without servers. While somebody rests, segments are stored, and a base every
/// hour.
/// </summary>
sealed class SimulatedArchive : IPlatform, IStore
{
    public const long Start = 20_000L * HistoryRetention.Day;

    readonly ClusterSampler _sampler;
    readonly SegmentSpool _spool;
    readonly CancellationTokenSource _end = new();
    readonly ChainLedger _chains = new([new("a", 0, 0)]);
    DateTimeOffset? _endsAt;

    public SimulatedArchive(int days = 1)
    {
        _sampler = new(_ => throw new NotSupportedException(), this, default);
        Context = new(this, "shop", TestStore.Owner, Key: null, Orders, this, new(), _sampler, new());
        Keeper = IndexWriter.Open(Context, default);
        _spool = new SegmentSpool(Context, Keeper.Index.Run, Keeper.Index.Last);
        Sweep = new HistorySweep(Context, Keeper, _chains, _end.Token);

        ArchiveOrders Orders() => new() { Days = days };
    }

    public ArchiveContext Context { get; }

    public IndexWriter Keeper { get; }

    public HistorySweep Sweep { get; }

    public DateTimeOffset Now { get; private set; } = HistoryTime.Of(Start);

    public ConcurrentDictionary<string, byte[]> Files { get; } = [];

    /// <summary>When S3 would have got one, without those for bases.</summary>
    public ConcurrentQueue<DateTimeOffset> Requests { get; } = [];

    /// <summary>Listings also have a segment for every five seconds between these stamps.</summary>
    public (long First, long Last)? Imagined { get; set; }

    /// <summary>How many files all listings have given.</summary>
    public int Listed { get; private set; }

    public Action? OnRest { get; set; }

    public string Location => "memory";

    public bool ListsByName => true;

    public void SweepFor(TimeSpan time)
    {
        _endsAt = Now + time;
        Sweep.Run();
    }

    public void Pass(TimeSpan time, int segmentSeconds)
    {
        var end = Now + time;
        while (HistoryTime.Of(_spool.Last.Stamp + segmentSeconds) is var next && next <= end)
        {
            Now = next;
            StoreSegment();
        }

        Now = end;
    }

    public void Wait(TimeSpan time, CancellationToken token)
    {
        Pass(time, Context.Limits.SegmentSeconds);
        OnRest?.Invoke();
        if (Now > _endsAt)
        {
            _end.Cancel();
        }
    }

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token)
    {
        var stored = Files.Where(file => file.Key.StartsWith(prefix, StringComparison.Ordinal))
            .OrderBy(file => file.Key, StringComparer.Ordinal)
            .Select(file => new StoredFile(file.Key, file.Value.Length))
            .ToList();
        foreach (var page in ListImagined(prefix).Concat(stored).Chunk(1000).DefaultIfEmpty([]))
        {
            Listed += page.Length;
            foreach (var file in Count(page))
            {
                yield return file;
            }
        }
    }

    public Stream Read(StoredFile file, CancellationToken token) =>
        new MemoryStream(Count(Files).GetValueOrDefault(file.Name, []));

    public void Put(string name, ArraySegment<byte> content, CancellationToken token) =>
        Count(Files)[name] = [.. content];

    public void Delete(string name, CancellationToken token) => Count(Files).TryRemove(name, out _);

    public void AbortUploads(string start, Func<string, bool> isAbandoned, CancellationToken token) => Count(start);

    public long SizeOf(string name, CancellationToken token) => throw new NotSupportedException();

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
        throw new NotSupportedException();

    public Task DelayAsync(TimeSpan time, CancellationToken token) => throw new NotSupportedException();

    public void CancelAfter(TimeSpan time, CancellationTokenSource source) => throw new NotSupportedException();

    public Task<IBulkSession> ConnectAsync(RedisEndpoint endpoint, RedisCredentials? login, CancellationToken token) =>
        throw new NotSupportedException();

    public void Dispose()
    {
        _spool.Dispose();
        _sampler.Dispose();
        _end.Dispose();
    }

    IEnumerable<StoredFile> ListImagined(string start) =>
        from hour in Imagined is var (first, last) ? Enumerable.Sequence(first, last, HistoryNames.Hour) : []
        where HistoryNames.OfHour(TestStore.Owner, hour).StartsWith(start, StringComparison.Ordinal)
        from stamp in Enumerable.Sequence(hour, hour + HistoryNames.Hour - 1, 5)
        let id = new SegmentId(stamp, "00000000")
        select new StoredFile(HistoryNames.OfSegment(TestStore.Owner, id, id with { Stamp = stamp - 5 }), 1);

    T Count<T>(T answer)
    {
        Requests.Enqueue(Now);
        return answer;
    }

    void StoreSegment()
    {
        var (since, run) = _spool.Last;
        if (_chains.All[0].Bases is not [.., var last] || since - last.At >= HistoryNames.Hour)
        {
            var name = HistoryNames.OfBase(TestStore.Owner, since, run, 1, isEncrypted: false);
            Files[name] = [];
            _chains.Change(chain => chain.WithBase(new(name, 0, "", "a", 0, since, since, ""), divergence: null));
        }

        var recipe = new ShardRecipe(new("a", 0, SlotSet.Of(0), SlotSet.Empty, 1, ""), _chains.All[0].Bases[^1], []);
        var seconds = Enumerable.Sequence(since + 1, Context.Second, 1)
            .Select(second => new ArchivedSecond(second, run, [recipe]));
        _spool.Close(new([.. seconds], [], [], _chains.All), Context.Second);
        Keeper.Store(_spool.AwaitOldest(default)!, default);
        _spool.RemoveOldest();
    }
}
