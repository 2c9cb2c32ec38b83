using System.Diagnostics;
using System.Globalization;
using Slotwise.Gateway.Tests;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Bench.Gateway;

/// <summary>redis-benchmark through a gateway beside the same server directly, and the gateway's memory. All of it runs on this machine.</summary>
static class GatewayBenchmark
{
    const int Runs = 3;

    // columns of redis-benchmark --csv
    const int Rate = 1;
    const int MedianLatency = 4;

    static readonly Load[] Loads =
    [
        new("median latency, 1 client", 5000, "-c 1 -t get", "ms", figures => figures[MedianLatency]),
        new("GET, 50 clients", 20_000, "-c 50 -t get", "k/s", figures => figures[Rate] / 1000),
        new("GET, 50 clients, pipelines of 32", 500_000, "-c 50 -P 32 -t get", "k/s", figures => figures[Rate] / 1000),
        new("SET of 1 MB, 4 clients", 300, "-c 4 -d 1000000 -t set", "MB/s", figures => figures[Rate]),
        new("GET of 1 MB, 4 clients", 300, "-c 4 -t get", "MB/s", figures => figures[Rate]),
    ];

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        Report.Header();
        foreach (var hasTls in new[] { false, true })
        {
            await using var cluster = await LoopbackCluster.StartAsync(1, hasTls, hasTls ? ["--tls-auth-clients", "no"] : []);
            var way = hasTls ? "TLS" : "plain";
            await CompareAsync(way, cluster, cancellationToken);
            await MeasureMemoryAsync(way, cluster, cancellationToken);
        }
    }

    static async Task CompareAsync(string way, LoopbackCluster cluster, CancellationToken cancellationToken)
    {
        using var gateway = await GatewayProcess.StartAsync(cluster, cancellationToken);
        var (tls, port) = cluster.Settings.Tls is null ? ("", ClusterPorts.Data) : ($"--tls --cacert {cluster.Write(cluster.Authority.Root)}", ClusterPorts.Tls);
        await cluster[0].SendAsync("SET", "key:__rand_int__", new string('x', 100));
        foreach (var load in Loads)
        {
            List<double> ours = [], direct = [];
            var before = gateway.ProcessorTime;
            for (var run = 0; run < Runs; run++)
            {
                ours.Add(load.Read(await RunRedisBenchmarkAsync($"-h 127.0.0.1 -p {gateway.Port} {tls} -n {load.Requests} {load.Arguments}", cancellationToken)));
                direct.Add(load.Read(await RunRedisBenchmarkAsync($"-h {cluster[0].Ip} -p {port} {tls} -n {load.Requests} {load.Arguments}", cancellationToken)));
            }

            Report.Line($"{way}: {load.Name}", ours.Order().ElementAt(Runs / 2), direct.Order().ElementAt(Runs / 2), load.Unit);
            Report.Alone($"{way}: {load.Name}: the gateway's processor time for a request", (gateway.ProcessorTime - before).TotalMicroseconds / Runs / load.Requests, "us");
        }

        Report.Alone($"{way}: peak memory under these loads", gateway.MostMegabytes, "MB");
    }

    static async Task MeasureMemoryAsync(string way, LoopbackCluster cluster, CancellationToken cancellationToken)
    {
        using var gateway = await GatewayProcess.StartAsync(cluster, cancellationToken);
        await Task.Delay(TimeSpan.FromSeconds(5), cancellationToken);
        Report.Alone($"{way}: memory, idle", gateway.Megabytes, "MB");

        // With TLS, all that a gateway of 512Mi admits.
        var count = cluster.Settings.Tls is null ? 5000 : 2000;
        var clients = new Caller?[count];
        var some = new ParallelOptions { MaxDegreeOfParallelism = 20, CancellationToken = cancellationToken };
        try
        {
            var start = Stopwatch.StartNew();
            await Parallel.ForAsync(0, count, some, async (index, _) =>
            {
                clients[index] = await (cluster.Settings.Tls is null ? Caller.ConnectAsync(gateway.Port) : Caller.ConnectWithTlsAsync(gateway.Port, cluster.Authority.Root));
                await ExpectAsync(clients[index]!, "PING", "+PONG");
            });
            Report.Alone($"{way}: new connections", count / start.Elapsed.TotalSeconds, "/s");
            Report.Alone($"{way}: memory with {count} connections", gateway.Megabytes, "MB");

            var value = new string('x', 10_000);
            await Task.WhenAll(clients.Select(async client =>
            {
                for (var round = 0; round < 5; round++)
                {
                    await ExpectAsync(client!, $"ECHO {value}", value);
                }
            }));
            Report.Alone($"{way}: peak memory when all send and get 10 kB at once", gateway.MostMegabytes, "MB");
        }
        finally
        {
            Array.ForEach(clients, client => client?.Dispose());
        }
    }

    static async Task ExpectAsync(Caller client, string command, string expected)
    {
        if (await client.AskAsync(command) != expected)
        {
            throw new InvalidOperationException($"{command[..4]} through the gateway got a wrong answer, or none");
        }
    }

    static async Task<double[]> RunRedisBenchmarkAsync(string arguments, CancellationToken cancellationToken)
    {
        using var process = Process.Start(new ProcessStartInfo("redis-benchmark", $"--csv {arguments}") { RedirectStandardOutput = true })!;
        var lines = (await process.StandardOutput.ReadToEndAsync(cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode == 0
            ? [0, .. lines[^1].Split(',').Skip(1).Select(figure => double.Parse(figure.Trim('"'), CultureInfo.InvariantCulture))]
            : throw new InvalidOperationException($"redis-benchmark {arguments} failed; its errors stand above");
    }

    sealed record Load(string Name, int Requests, string Arguments, string Unit, Func<double[], double> Read);
}
