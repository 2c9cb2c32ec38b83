using System.Diagnostics;
using System.Net.Sockets;
using System.Text;

namespace Slotwise.EndToEnd.Memory;

/// <summary>
/// An application whose next release writes values of another size. Its old keys go in random order, by eviction or by
/// their TTLs, and so leave holes that the new values cannot use.
/// </summary>
/// <param name="findMaster">The address of the shard's master.</param>
/// <param name="expires">Whether keys have TTLs, as a cluster without eviction needs.</param>
sealed class ResizingWriter(Func<Task<string>> findMaster, bool expires)
{
    /// <summary>Below the 14 kB from which Valkey 9.1.0 strands a paused pipeline.</summary>
    const int PipelineBytes = 12_000;

    /// <summary>Only long pipelines reach the machine's highest rate.</summary>
    const int FastPipelineBytes = 100_000;

    const int Connections = 4;

    long _oldKeys;
    long _newKeys;
    long _bytes;
    long _refused;

    /// <summary>The seconds over which the TTLs of the old keys are spread.</summary>
    public int ExpiryLasts { get; init; } = 60;

    /// <summary>Bytes of new values that were acknowledged.</summary>
    public long Written => _bytes;

    /// <summary>Writes that were refused with OOM.</summary>
    public long Refused => _refused;

    public TimeSpan LongestWait { get; private set; }

    /// <summary>Writes until the server evicts, or has only a hundredth of its maxmemory left.</summary>
    public async Task FillAsync(int valueBytes)
    {
        var (address, value, random) = (await findMaster(), new string('x', valueBytes), new Random(1));
        using var client = new RawClient(address);
        while (Workloads.Info(address) is var info && info.EvictedKeys == 0
            && (!expires || info.UsedMemory < info.MaxMemory * 0.99))
        {
            // A third of the old keys outlive the test, so that their pages never become free by themselves.
            var commands = Enumerable.Range(0, 1_000_000 / (valueBytes + 100))
                .Select(_ => Set($"old{_oldKeys++}", value, random.Next(3) == 0 ? 3600 : 20 + random.Next(ExpiryLasts)))
                .ToList();
            foreach (var pipeline in commands.Chunk(PipelineBytes / (valueBytes + 60)))
            {
                client.Send(string.Concat(pipeline));
                Array.ForEach(pipeline, _ => client.Read());
            }
        }
    }

    /// <param name="valueBytes">The new size.</param>
    /// <param name="megabytesPerSecond">Null for as fast as the machine allows.</param>
    /// <param name="stop">Stops the writes.</param>
    public Task WriteAsync(int valueBytes, int? megabytesPerSecond, CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, Connections).Select(lane => Task.Factory.StartNew(
            () => Write(new Random(lane), new string('x', valueBytes), megabytesPerSecond * 1e6 / Connections, stop),
            TaskCreationOptions.LongRunning)));

    void Write(Random random, string value, double? rate, CancellationToken stop)
    {
        var count = Math.Max(1, (rate is null ? FastPipelineBytes : PipelineBytes) / (value.Length + 90));
        var (clock, due) = (Stopwatch.StartNew(), 0.0);
        RawClient? client = null;
        while (!stop.IsCancellationRequested)
        {
            var text = new StringBuilder();
            for (var index = 0; index < count; index++)
            {
                text.Append(Set($"new{Interlocked.Increment(ref _newKeys)}", value, seconds: 3600));
                text.Append(RawClient.Command("TOUCH", $"old{random.NextInt64(_oldKeys)}"));
            }

            var sent = clock.Elapsed;
            if (!TrySend(client ??= new(findMaster().Result), text.ToString(), count, value.Length))
            {
                client.Dispose();
                client = null;
                Thread.Sleep(100);
            }

            LongestWait = new[] { LongestWait, clock.Elapsed - sent }.Max();
            due = Math.Max(due + (count * value.Length / rate ?? 0), sent.TotalSeconds - 0.1);
            Thread.Sleep(TimeSpan.FromSeconds(Math.Max(0, due - clock.Elapsed.TotalSeconds)));
        }

        client?.Dispose();
    }

    /// <summary>False if the server is no longer the master.</summary>
    bool TrySend(RawClient client, string pipeline, int writes, int valueBytes)
    {
        try
        {
            client.Send(pipeline);
            var replies = Enumerable.Range(0, 2 * writes).Select(_ => client.TryRead()).ToList();
            Interlocked.Add(ref _bytes, (long)valueBytes * replies.Count(reply => reply == "+OK"));
            Interlocked.Add(ref _refused, replies.Count(reply => reply.StartsWith("-OOM")));
            return !replies.Exists(reply => reply.StartsWith("-MOVED"));
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            return false;
        }
    }

    string Set(string key, string value, int seconds) =>
        expires ? RawClient.Command("SET", key, value, "EX", $"{seconds}") : RawClient.Command("SET", key, value);
}
