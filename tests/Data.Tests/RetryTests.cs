using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Replays;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Tests.History;
using Slotwise.Testing;

namespace Slotwise.Data.Tests;

/// <summary>These tests show which failures are retried, after which delays, and when the retries stop.</summary>
public sealed class RetryTests
{
    readonly FakeTimeProvider _time = new();
    readonly List<double> _attemptsAt = [];

    [Theory]
    [InlineData(Failure.Interrupted, new double[] { 0, 1, 5, 14 }, "trying again, after: attempt 3")]
    [InlineData(Failure.StoreUnavailable, new double[] { 0, 1, 5, 14 }, "trying again, after: attempt 3")]
    [InlineData(Failure.BadFile, new double[] { 0 }, "connecting")]
    public async Task A_transfer_gets_four_attempts_if_its_failure_may_pass(
        Failure reason, double[] seconds, string phase)
    {
        var progress = new TransferProgress();

        var running = RunClockAsync(() => Workers.CreateRetry(progress, _time).Execute(() => throw Fail(reason)));

        await TestStore.FailsAsync(reason, $"attempt {seconds.Length}", running);
        Assert.Equal(seconds, _attemptsAt);
        Assert.Equal(phase, progress.Phase);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData(Failure.BadFile, typeof(TransferException))]
    [InlineData(Failure.Interrupted, typeof(OperationCanceledException))]
    public async Task A_cancellation_stops_the_retries_but_hides_no_final_outcome(Failure? reason, Type? thrown)
    {
        using var stop = new CancellationTokenSource();

        var error = await Record.ExceptionAsync(() => Workers.RetryAsync(WorkAsync, new(), stop.Token));

        Assert.Equal(thrown, error?.GetType());

        async Task WorkAsync()
        {
            await stop.CancelAsync();
            if (reason is { } failure)
            {
                throw Fail(failure);
            }
        }
    }

    [Theory]
    [InlineData(503, 0, Failure.StoreUnavailable, new[] { 0, 0.1, 0.5, 1.4, 3 })]
    [InlineData(503, 30, Failure.StoreUnavailable, new[] { 0, 30.1 })]
    [InlineData(403, 0, Failure.StoreRefused, new double[] { 0 })]
    public async Task A_request_to_a_store_gets_five_attempts_within_50_seconds(
        int status, int takesSeconds, Failure reason, double[] seconds)
    {
        var calls = new RemoteCalls("the bucket", _ => (status, null)) { Time = _time };

        var running = RunClockAsync(() => calls.Call("list", RequestAsync, default));

        await TestStore.FailsAsync(reason, $"cannot list the bucket ({status})", running);
        Assert.Equal(seconds, _attemptsAt);

        Task<bool> RequestAsync(CancellationToken token)
        {
            _attemptsAt.Add(_time.Elapsed.TotalSeconds);
            _time.Advance(TimeSpan.FromSeconds(takesSeconds));
            throw new HttpRequestException();
        }
    }

    /// <summary>While reads fail, the odd requests are listings and the even ones are reads of the index.</summary>
    [Theory]
    [InlineData(new[] { 2, 4 }, true)]
    [InlineData(new[] { 2, 4, 6 }, false)]
    [InlineData(new[] { 1 }, false)]
    [InlineData(new[] { 2, 3 }, false)]
    public void A_refused_index_gets_three_attempts_and_a_refused_listing_one(int[] refused, bool isRead)
    {
        using var archive = new SimulatedArchive();
        var store = new WatchedStore(archive, request =>
        {
            if (refused.Contains(request))
            {
                throw new TransferException(Failure.StoreRefused, $"request {request}");
            }
        });

        if (isRead)
        {
            Assert.NotNull(Assert.Single(StoredRun.ReadAll(store, _ => true, default)).Index);
        }
        else
        {
            var error = Assert.Throws<TransferException>(() => StoredRun.ReadAll(store, _ => true, default));
            Assert.Equal($"request {refused[^1]}", error.Message);
        }
    }

    [Theory]
    [InlineData(ReplayLog.PortTaken, 2, "replayed")]
    [InlineData(ReplayLog.PortTaken, 3, ReplayLog.PortTaken)]
    [InlineData("the disk is full", 1, "the disk is full")]
    public void A_replay_tries_three_ports(string cause, int failures, string words)
    {
        var runs = 0;
        string? result = null;

        var error = TransferException.Catch(() => result = ReplayHosts.TryEach(
            [new SidecarHost("unused")],
            "the file",
            "give up",
            (_, _) => ++runs <= failures ? throw new IOException(cause) : "replayed",
            default));

        Assert.Contains(words, result ?? error!.Message);
    }

    [Fact]
    public async Task The_loader_has_five_minutes_to_start()
    {
        var loader = new Loader(new("127.0.0.1", FreePort.Find()), "unused") { Time = _time };

        var connecting = loader.ConnectAsync(default);
        await LocalCluster.UntilAsync(() => Task.FromResult(_time.FireNext()));
        Assert.Equal(TimeSpan.FromMilliseconds(200), _time.Elapsed);
        _time.Advance(TimeSpan.FromSeconds(298));
        await LocalCluster.UntilAsync(() => Task.FromResult(_time.FireNext()));
        Assert.False(connecting.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(2));

        await TestStore.FailsAsync(Failure.Interrupted, "the loader", RunClockAsync(() => connecting.Await()));
        Assert.InRange(_time.Elapsed.TotalSeconds, 300, 301);
    }

    [Fact]
    public async Task A_restore_keeps_reconnecting_for_its_signal_until_it_is_cancelled()
    {
        using var stop = new CancellationTokenSource();
        var link = new OperatorLink(ListAsync, "run", SystemPlatform.Instance);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => link.KeepSignallingAsync(() => "", stop.Token));

        Assert.Equal(6, _attemptsAt.Count);

        async Task<IReadOnlyList<ServerAddress>> ListAsync(CancellationToken token)
        {
            await (_attemptsAt.Count == 5 ? stop.CancelAsync() : Task.CompletedTask);
            throw Fail(Failure.ClusterUnavailable);
        }
    }

    [Theory]
    [InlineData(10, true, 27)]
    [InlineData(int.MaxValue, false, 60)]
    public void An_archiver_retries_until_it_succeeds_or_is_stopped(int needed, bool succeeds, int seconds)
    {
        using var archive = new SimulatedArchive();
        using var stop = new CancellationTokenSource();
        var began = archive.Now;
        archive.OnRest = () =>
        {
            if (archive.Now - began >= TimeSpan.FromMinutes(1))
            {
                stop.Cancel();
            }
        };
        var attempts = 0;

        var result = new ArchiveRetry(archive, TimeSpan.FromSeconds(3), stop.Token).Run(() => ++attempts == needed);

        Assert.Equal((succeeds, TimeSpan.FromSeconds(seconds)), (result, archive.Now - began));
        Assert.Equal(Math.Min(needed, 20), attempts);
    }

    [Fact]
    public async Task An_archiver_outlasts_a_store_that_is_away_at_its_start_and_later()
    {
        await using var rig = await ArchiveRig.StartAsync("redis 7.0");
        rig.IsStoreAway = true;
        var archiver = rig.Start();
        await archiver.AwaitProblemAsync("the store is away");
        rig.IsStoreAway = false;
        await archiver.AwaitSecondAsync();

        rig.IsStoreAway = true;
        await rig.Cluster.RunAsync("SET", "a", 1);
        await archiver.AwaitProblemAsync("the store is away");
        rig.IsStoreAway = false;

        Assert.Equal(["a"], rig.ReadKeys(await archiver.AwaitSecondAsync()));
    }

    TransferException Fail(Failure reason)
    {
        _attemptsAt.Add(_time.Elapsed.TotalSeconds);
        return new(reason, $"attempt {_attemptsAt.Count}");
    }

    /// <summary>Runs blocking work, and moves the clock to the end of each of its delays.</summary>
    async Task RunClockAsync(Action work)
    {
        var running = Workers.Start(work);
        while (!running.IsCompleted)
        {
            _time.FireNext();
            await Task.Delay(1);
        }

        await running;
    }
}
