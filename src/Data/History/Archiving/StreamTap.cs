using Slotwise.Data.Backups;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Reads one shard's replication stream for the archiver, from a replica if possible, or else the master.
/// </summary>
sealed class StreamTap : IDisposable
{
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "replication");
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a replication stream may deliver nothing while its master has more. A replica that has lost its master
    /// may still reply, but send no stream.
    /// </summary>
    static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(2);
    static readonly TimeSpan AvoidedFor = TimeSpan.FromSeconds(5);

    readonly ArchiveContext _context;
    readonly ChainLedger _chains;
    readonly CancellationToken _token;
    readonly Dictionary<string, DateTimeOffset> _avoidedUntil = [];
    int _refusals;

    public StreamTap(ArchiveContext context, ChainLedger chains, StreamRecorder recorder, CancellationToken token)
    {
        _context = context;
        _chains = chains;
        _token = token;
        Recorder = recorder;
        Work = Workers.Start(Run);
    }

    public StreamRecorder Recorder { get; }

    public string Stream => Recorder.Stream;

    /// <summary>
    /// The reading task. It completes when the stream is no longer tracked, or archiving is cancelled.
    /// </summary>
    public Task Work { get; }

    /// <summary>Why the stream is not being received, or null.</summary>
    public TransferException? Failure { get; private set; }

    IPlatform Platform => _context.Platform;

    ServerSample? Master => _context.Sampler.Latest.FirstOrDefault(one => one.IsActiveMaster && one.Stream == Stream);

    public void Dispose() => Recorder.Dispose();

    static TransferException Interrupted(string message) => new(Data.Failure.Interrupted, message);

    void Run()
    {
        while (!_token.IsCancellationRequested && _chains.Find(Stream) is { } chain)
        {
            TryEachSource(chain.End);
            Platform.Wait(PollInterval / 2, _token);
        }

        Recorder.EndBlock();
    }

    bool IsAvoided(ServerSample sample) => _avoidedUntil.GetValueOrDefault(sample.Address.Name) > Platform.Now;

    List<ServerSample> ListSources() =>
    [
        .. from sample in _context.Sampler.Latest
           where TapSources.MayServe(sample.Info, Stream)
           orderby IsAvoided(sample), sample.Info.IsMaster, sample.Offset descending
           select sample,
    ];

    void TryEachSource(long end)
    {
        var sources = ListSources();
        if (sources is [] && Master is { Info.GoodReplicas: not null } master)
        {
            Failure =
                Interrupted($"{master} has min-replicas-to-write, and no replica to read from: see slotwise doctor");
        }

        if (sources.Find(source => !TapSources.HasLeftBacklog(source.Info, end)) is { } chosen)
        {
            Failure = TransferException.Catch(() => Follow(chosen.Address, end));
            if (Failure is not null)
            {
                _avoidedUntil[chosen.Address.Name] = Platform.Now + AvoidedFor;
            }
        }
        else if (sources is [var first, ..] && Master is not null)
        {
            Failure = TransferException.Catch(() => Follow(first.Address, end: null));
        }
    }

    /// <summary>Connects to a server as a replica would, and archives its replication stream.</summary>
    /// <param name="end">The offset to resume at, or null to leave a gap and start at the server's offset.</param>
    void Follow(ServerAddress address, long? end)
    {
        using var watched = Platform.Connect(address, _token);
        using var reading = watched.ConnectAgainAsync(_token).Await();
        using var link = Snapshot.PrepareToContinue(reading, _token);
        var info = AwaitOffset(watched, end ?? 0);
        var start = end ?? info.MasterOffset;
        if (!TapSources.MayServe(info, Stream) || TapSources.HasLeftBacklog(info, start) || info.MasterOffset < start)
        {
            throw Interrupted($"{watched} cannot continue its stream at offset {start}");
        }

        if (!link.TryContinue(Stream, start))
        {
            // The offset has just left the backlog, so the server is forking. Back off to avoid a fork loop.
            link.Dispose();
            Platform.Sleep(ForkBackoff.DelayAfter(++_refusals), _token);
            return;
        }

        if (link.Position.ReplicationId != Stream)
        {
            return;
        }

        if (end is null)
        {
            _context.Problems.Log($"the backlog of {watched} has overflowed, so its shard needs a new base");
            _chains.Change(chain => chain.Stream == Stream ? chain.SkipTo(start) : chain);
        }

        Failure = null;
        Record(link, watched, start);
    }

    RedisInfo AwaitOffset(Server server, long offset)
    {
        var info = server.Query(Info, _token);
        for (var end = Platform.Now + CatchUpTimeout; info.MasterOffset < offset && Platform.Now < end;)
        {
            Platform.Sleep(PollInterval / 10, _token);
            info = server.Query(Info, _token);
        }

        return info;
    }

    void Record(Snapshot link, Server watched, long start)
    {
        var recording = Workers.Start(() => Recorder.Record(link.Connection.Read, start));
        try
        {
            Watch(link, watched, recording);
        }
        finally
        {
            link.Dispose();
            TransferException.Catch(recording.Await);
        }
    }

    /// <summary>
    /// Keeps the archiver's replication link alive. Returns when this server can no longer serve the stream, or is a
    /// master whose replica can serve it instead.
    /// </summary>
    void Watch(Snapshot link, Server watched, Task recording)
    {
        var began = Platform.Now;
        var progress = (At: began, Offset: 0L);
        while (Task.WaitAny([recording], (int)PollInterval.TotalMilliseconds, _token) < 0)
        {
            var info = Info.Read(watched.Check("INFO", watched.SendAsync([Info], StallTimeout, _token).Await()[0]));
            var received = Recorder.Received;
            var hasReplica = info.IsMaster && _chains.Find(Stream) is { } chain && ListSources().Exists(
                one => !one.Info.IsMaster && !IsAvoided(one) && !TapSources.HasLeftBacklog(one.Info, chain.End));
            if (hasReplica || !TapSources.MayServe(info, Stream) || _chains.Find(Stream) is null)
            {
                return;
            }

            if (received != progress.Offset || !(Master?.Offset > received))
            {
                progress = (Platform.Now, received);
            }
            else if (Platform.Now - progress.At > StallTimeout)
            {
                throw Interrupted($"the stream of {watched} has stalled: see slotwise doctor");
            }

            _refusals = Platform.Now - began > TimeSpan.FromMinutes(10) ? 0 : _refusals;
            link.Acknowledge();
        }

        recording.Await();
    }
}
