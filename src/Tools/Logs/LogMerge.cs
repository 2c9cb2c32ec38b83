using System.Collections.Concurrent;
using System.Threading.Channels;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Logs;

/// <summary>Prints the logs of a cluster's containers in the order of their timestamps.</summary>
/// <param name="since">The time of the oldest line that is wanted; null for all that the nodes have kept.</param>
sealed class LogMerge(LiveApi api, NamespacedName cluster, DateTimeOffset? since)
{
    /// <summary>How many followed lines may wait to be printed. Beyond that, reading pauses.</summary>
    const int MaxBuffered = 10_000;

    /// <summary>How long followed lines are held back, so that earlier lines of other pods can arrive.</summary>
    static readonly TimeSpan ReorderDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>How often following looks for new pods and restarted containers.</summary>
    static readonly TimeSpan ListInterval = TimeSpan.FromSeconds(2);

    readonly Dictionary<string, ContainerLog> _logs = [];
    readonly ConcurrentQueue<string> _missing = [];
    readonly HashSet<string> _reported = [];
    int _width;

    /// <summary>Prints what the logs hold now, with one line of each in memory, and then what is missing.</summary>
    /// <returns>Whether any log could be read.</returns>
    public async Task<bool> PrintExistingAsync(TextWriter output, TextWriter errors, CancellationToken token)
    {
        var readers = (await FindSourcesAsync(token))
            .ConvertAll(source => _logs[source.Id].ReadAsync(source, follows: false, token).GetAsyncEnumerator(token));
        var hasLines = await Task.WhenAll(readers.Select(reader => reader.MoveNextAsync().AsTask()));
        var next = new PriorityQueue<IAsyncEnumerator<LogLine>, DateTimeOffset>(
            readers.Where((_, index) => hasLines[index]).Select(reader => (reader, reader.Current.At)));
        while (next.TryDequeue(out var reader, out _))
        {
            output.WriteLine(reader.Current.Format(_width));
            if (await reader.MoveNextAsync())
            {
                next.Enqueue(reader, reader.Current.At);
            }
        }

        await PrintMissingAsync(errors);
        return _logs.Values.Any(log => log.WasRead);
    }

    /// <summary>Prints new lines until it is cancelled, also those of pods that are created later.</summary>
    public async Task FollowAsync(TextWriter output, TextWriter errors, CancellationToken token)
    {
        var arrived = Channel.CreateBounded<LogLine>(MaxBuffered);
        var reading = ReadAllAsync(arrived.Writer, token);
        List<LogLine> held = [];
        while (!reading.IsCompleted)
        {
            // Lines from the last round have waited long enough. Any that are older must be printed before them.
            var due = held.Max(line => (DateTimeOffset?)line.At);
            await Task.Delay(ReorderDelay, token);
            for (var count = 0; count < MaxBuffered && arrived.Reader.TryRead(out var line); count++)
            {
                held.Add(line);
            }

            foreach (var line in held.Where(line => line.At <= due).OrderBy(line => line.At))
            {
                output.WriteLine(line.Format(_width));
            }

            held.RemoveAll(line => line.At <= due);
            await PrintMissingAsync(errors);
        }

        await reading;
    }

    async Task ReadAllAsync(ChannelWriter<LogLine> lines, CancellationToken token)
    {
        Dictionary<string, Task> streams = [];
        while (true)
        {
            foreach (var (id, ended) in streams.Where(stream => stream.Value.IsCompleted).ToList())
            {
                streams.Remove(id);
                await ended;
            }

            try
            {
                foreach (var source in await FindSourcesAsync(token))
                {
                    if (!streams.ContainsKey(source.Id) && _logs[source.Id].MayHaveMore(source))
                    {
                        streams[source.Id] = CopyAsync(_logs[source.Id].ReadAsync(source, follows: true, token));
                    }
                }
            }
            catch (Exception error) when (ErrorText.TryDescribe(error) is { } line)
            {
                _missing.Enqueue($"new pods: {line}");
            }

            await Task.Delay(ListInterval, token);
        }

        async Task CopyAsync(IAsyncEnumerable<LogLine> log)
        {
            await foreach (var line in log)
            {
                await lines.WriteAsync(line, token);
            }
        }
    }

    async Task<List<LogSource>> FindSourcesAsync(CancellationToken token)
    {
        var sources = await LogSource.FindAsync(api, cluster, _missing.Enqueue, token);
        foreach (var source in sources)
        {
            _logs.TryAdd(source.Id, new ContainerLog(api.Client, cluster, since, _missing.Enqueue));
            _width = Math.Max(_width, source.Label.Length);
        }

        return sources;
    }

    async Task PrintMissingAsync(TextWriter errors)
    {
        while (_missing.TryDequeue(out var what))
        {
            if (_reported.Add(what))
            {
                await errors.WriteLineAsync(TextLayout.Wrap($"Missing: {what}", TextLayout.ErrorWidth));
            }
        }
    }
}
