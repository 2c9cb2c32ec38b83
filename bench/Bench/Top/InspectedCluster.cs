using System.Diagnostics;
using System.Globalization;
using Slotwise.Bench.Footprint;
using Slotwise.Bench.Form;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Bench.Top;

/// <summary>Real servers of Redis 8.8 on loopback, which the native program finds at an API server.</summary>
sealed class InspectedCluster : IAsyncDisposable
{
    public static readonly ServerProgram Redis = ServerPrograms.Find("redis", "8.8");

    readonly OperatorSide _side = new() { Program = Redis.Server };
    readonly SettledApi _api;

    public InspectedCluster() => _api = new(_side.Api, hosts: 0, OperatorSide.Key);

    public List<string> Masters { get; } = [];

    /// <summary>The words that name the cluster in a command.</summary>
    public string Name => $"{OperatorSide.Key.Name} -n {OperatorSide.Key.Namespace} --kubeconfig {_api.Kubeconfig}";

    public static Process Start(string line) =>
        Process.Start(new ProcessStartInfo("sh", ["-c", $"exec {line}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    public static async Task<(string Output, double Seconds, double Mebibytes)> RunAsync(string line)
    {
        var (time, peak) = (Stopwatch.StartNew(), 0L);
        using var process = Start(line);
        var output = process.StandardOutput.ReadToEndAsync();
        while (await Task.WhenAny(output, Task.Delay(100)) != output)
        {
            peak = Math.Max(peak, ReadPeak(process.Id));
        }

        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? (await output, time.Elapsed.TotalSeconds, peak / 1024.0)
            : throw new InvalidOperationException($"{line} has failed: {await output}");
    }

    public async Task FormAsync(int network, int shards, int replicas, CancellationToken token)
    {
        await _side.PrepareAsync(network, shards, replicas, token);
        _side.Go();
        await _side.WaitUntilSettledAsync(token);
        await _side.PauseAsync();
        await _api.StartAsync(token);
        foreach (var address in _side.Addresses)
        {
            Masters.AddRange((await ReadInfoAsync(address)).IsMaster ? [address] : []);
        }
    }

    public Task<IReadOnlyList<RespValue>> SendAsync(string address, params IReadOnlyList<RedisCommand> commands) =>
        _side.Pool.Get(new(address, 6379), address, null).ExecuteAsync(commands, TimeSpan.FromMinutes(2), default);

    public async Task<RedisInfo> ReadInfoAsync(string address) =>
        RedisInfo.Parse((await SendAsync(address, ServerCommands.Info("all")))[0].AsText()!);

    public async ValueTask DisposeAsync()
    {
        await _api.DisposeAsync();
        await _side.DisposeAsync();
    }

    /// <summary>Kibibytes; 0 for a process that has just ended.</summary>
    static long ReadPeak(int process)
    {
        try
        {
            return File.ReadLines($"/proc/{process}/status")
                .Where(line => line.StartsWith("VmHWM:", StringComparison.Ordinal))
                .Sum(line => long.Parse(line[6..^2], CultureInfo.InvariantCulture));
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
