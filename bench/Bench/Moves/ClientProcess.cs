using System.Diagnostics;
using System.Globalization;
using Slotwise.Redis;

namespace Slotwise.Bench.Moves;

/// <summary>
/// A <see cref="PacedClient"/> in a process of its own. Beside the mover, it would wait for the mover's threads and
/// collections, but not for those of redis-cli. One line starts a measurement, and the next line ends it.
/// </summary>
sealed class ClientProcess(RedisEndpoint seed, int keys) : IDisposable
{
    const int CallsPerSecond = 2000;

    readonly Process _process = Process.Start(
        new ProcessStartInfo(Environment.ProcessPath!, ["moves", seed.Host, $"{keys}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    public static async Task RunAsync(string host, int keys, CancellationToken token)
    {
        await using var client = await PacedClient.ConnectAsync([new(host, 6379)], keys, token);
        while (Console.ReadLine() is not null)
        {
            var end = Task.Factory.StartNew(
                Console.ReadLine, token, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            var (p99, longest) = await client.MeasureAsync(CallsPerSecond, end, token);
            Console.WriteLine(p99);
            Console.WriteLine(longest);
        }
    }

    /// <returns>The 99th percentile and the longest call, in milliseconds.</returns>
    public async Task<(double P99, double Longest)> MeasureAsync(Task work, CancellationToken token)
    {
        await _process.StandardInput.WriteLineAsync();
        await work;
        await _process.StandardInput.WriteLineAsync();
        return (await ReadAsync(), await ReadAsync());

        async Task<double> ReadAsync() =>
            double.Parse($"{await _process.StandardOutput.ReadLineAsync(token)}", CultureInfo.InvariantCulture);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }
}
