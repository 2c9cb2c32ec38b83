using Polly;
using Polly.Retry;
using Slotwise.Applications;

namespace Slotwise.Tools.Load;

/// <summary>
/// Detects lost writes: it writes numbered values, remembers the last acknowledged one, and compares what it reads
/// back. Each key has one writer, which awaits each reply. Memory use is constant.
/// </summary>
sealed class Ledger
{
    /// <summary>One in this many commands of a load test reads back an earlier write, instead of writing.</summary>
    const int ReadEvery = 8;

    /// <summary>The delay before retrying a failed read, when a load test ends by reading all its keys back.</summary>
    static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    readonly ILedgerClient _client;
    readonly LedgerOptions _options;
    readonly TimeProvider _time;
    readonly LedgerTally _tally;
    readonly IReadOnlyList<LedgerCell>[] _writers;
    readonly ResiliencePipeline<bool> _checkRetry;

    public Ledger(ILedgerClient client, LedgerOptions options, TimeProvider time)
    {
        _client = client;
        _options = options;
        _time = time;
        _tally = new LedgerTally(time);
        _checkRetry = new ResiliencePipelineBuilder<bool> { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions<bool>
            {
                ShouldHandle = new PredicateBuilder<bool>().HandleResult(isComplete => !isComplete),
                MaxRetryAttempts = int.MaxValue,
                Delay = RetryDelay,
            })
            .Build();
        _writers = [.. Enumerable.Range(0, options.Writers).Select(writer =>
            LedgerLayout.Build(options.Prefix, writer, (options.Keys / options.Writers) + (writer < options.Keys % options.Writers ? 1 : 0)))];
    }

    /// <summary>The load test's counts so far, such as of acknowledged and lost writes.</summary>
    public LedgerReport Report => _tally.Report(_client.Redirects);

    /// <summary>Runs a load test's writers until cancelled. Each also spot-checks its earlier writes.</summary>
    public Task WriteAsync(CancellationToken stop) => Task.WhenAll(_writers.Select((cells, writer) => WriteAsync(cells, writer, stop)));

    /// <summary>
    /// Ends a load test by reading every written value back from the masters, to find lost writes. Values still unread
    /// at cancellation count as unchecked.
    /// </summary>
    public Task CheckAsync(CancellationToken deadline) => Task.WhenAll(_writers.Select(async cells =>
    {
        await Task.Yield();
        var next = 0;

        // The retry pipeline gets no token: after a cancellation, the unread values must still count as unchecked.
        await _checkRetry.ExecuteAsync(_ => TryCheckRestAsync(), CancellationToken.None);

        // Verifies this writer's remaining keys. Returns false at the first unreadable one; a retry resumes there.
        async ValueTask<bool> TryCheckRestAsync()
        {
            for (; next < cells.Count; next++)
            {
                if (cells[next].IsWritten && !await TryCheckAsync(cells[next], ReadFrom.Master, deadline))
                {
                    if (!deadline.IsCancellationRequested)
                    {
                        return false;
                    }

                    _tally.Unchecked();
                }
            }

            return true;
        }
    }));

    /// <summary>Deletes the load test's keys, skipping those whose servers cannot be reached.</summary>
    public Task RemoveAsync(CancellationToken deadline) => Task.WhenAll(_writers.Select(async cells =>
    {
        await Task.Yield();
        foreach (var key in cells.Select(cell => cell.Key).Distinct().TakeWhile(_ => !deadline.IsCancellationRequested))
        {
            try
            {
                await _client.ExecuteAsync(new RedisCommand("UNLINK", key), isRead: true, ReadFrom.Master, deadline);
            }
            catch (Exception error) when (error is RedisException or OperationCanceledException)
            {
                // Cleanup is best effort: the user can find a leftover test key by its prefix.
            }
        }
    }));

    async Task WriteAsync(IReadOnlyList<LedgerCell> cells, int writer, CancellationToken stop)
    {
        // Stagger the writers, so that the rate is even.
        var pacer = new RatePacer(
            _options.Rate is { } rate ? TimeSpan.FromSeconds((double)_options.Writers / rate) : TimeSpan.Zero,
            (double)writer / _options.Writers,
            _time);
        var random = new Random(writer);
        try
        {
            await Task.Yield();
            var written = 0L;
            for (var turn = 0L; !stop.IsCancellationRequested; turn++)
            {
                await pacer.WaitAsync(stop);
                if (turn % ReadEvery == ReadEvery - 1)
                {
                    var cell = cells[(int)random.NextInt64(Math.Min(written, cells.Count))];
                    if (cell.IsWritten)
                    {
                        await TryCheckAsync(cell, _options.ReadFrom, CancellationToken.None);
                    }
                }
                else
                {
                    await WriteAsync(cells[(int)(written++ % cells.Count)]);
                }
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
    }

    async Task WriteAsync(LedgerCell cell)
    {
        var command = cell.BuildWrite(_time);
        try
        {
            // A started write is never cancelled, so that its outcome is known.
            var reply = await _tally.MeasureAsync(_client.ShardOf(cell.Slot), () => _client.ExecuteAsync(command, isRead: false, ReadFrom.Master, CancellationToken.None));
            cell.Acknowledge(_time.GetUtcNow(), reply.Server);
            _tally.Acknowledged();
        }
        catch (RedisException error)
        {
            if (error is RedisConnectionException { MayHaveExecuted: true })
            {
                cell.MarkUncertain();
            }

            _tally.Failed(error, isWrite: true);
        }
    }

    /// <summary>Reads one test value back and records whether it is right. False if it could not be read.</summary>
    async Task<bool> TryCheckAsync(LedgerCell cell, ReadFrom from, CancellationToken deadline)
    {
        var shard = _client.ShardOf(cell.Slot);
        try
        {
            if (from == ReadFrom.Replica)
            {
                var finding = await cell.CheckAsync(command => ReadAsync(command, from), _time, isFinal: false);
                if (finding.Verdict == Verdict.Fine)
                {
                    _tally.Found(cell, finding, shard);
                    return true;
                }
            }

            var found = await cell.CheckAsync(command => ReadAsync(command, ReadFrom.Master), _time, isFinal: true);
            if (from == ReadFrom.Replica && found.Verdict == Verdict.Fine)
            {
                _tally.Stale();
            }

            _tally.Found(cell, found, shard);
            return true;
        }
        catch (RedisException error)
        {
            _tally.Failed(error, isWrite: false);
            return false;
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            return false;
        }

        async Task<RespValue> ReadAsync(RedisCommand command, ReadFrom source) =>
            (await _client.ExecuteAsync(command, isRead: true, source, deadline)).Value;
    }
}
