using System.Diagnostics;
using System.Globalization;
using System.Net;
using Slotwise.Bench.OnCluster;
using Slotwise.Operator.Tests.Telemetry;
using Slotwise.Testing;

namespace Slotwise.Bench.Footprint;

/// <summary><c>slotwise run</c> as a process of this machine, with the heap that the chart's memory limit gives it. Its metrics are scraped as Prometheus would.</summary>
sealed class OperatorProcess : IDisposable
{
    /// <summary>The runtime takes 75 % of a container's 256 MiB. In hex: the native runtime ignores a value that starts with 0x.</summary>
    const string HeapLimit = "C000000";

    static readonly TimeSpan ScrapeInterval = TimeSpan.FromSeconds(30);

    readonly Process _process;
    readonly Func<Task<Scrape>> _scrape;
    readonly CancellationTokenSource _stop = new();
    Task _scraping = Task.CompletedTask;

    OperatorProcess(Process process, Func<Task<Scrape>> scrape)
    {
        _process = process;
        _scrape = scrape;
    }

    /// <summary>The program of the operator's image.</summary>
    public static string Native => Environment.GetEnvironmentVariable("SLOTWISE_PROGRAM")
        ?? throw new InvalidOperationException("SLOTWISE_PROGRAM is not set: it has to name the native program, which build/program.sh makes");

    /// <summary>The same code on the .NET runtime.</summary>
    public static string Managed { get; } = Path.Combine(AppContext.BaseDirectory, "slotwise");

    /// <summary>From its start until it had read everything.</summary>
    public TimeSpan ReadyAfter { get; private set; }

    /// <summary>Without the pages of files, which the kernel takes back before a container meets its limit.</summary>
    public double Megabytes => Memory("RssAnon:");

    public double MostMegabytes => Memory("VmHWM:");

    public static async Task<OperatorProcess> StartAsync(
        string program, string kubeconfig, string token, CancellationToken cancellationToken)
    {
        var (port, metricsPort) = (FreePort.Find(), FreePort.Find());
        var start = Stopwatch.GetTimestamp();
        var arguments = new ProcessStartInfo(program, ["run", "--kubeconfig", kubeconfig, "--health-port", $"{port}", "--metrics-port", $"{metricsPort}", "--log-level", "warning"]);
        arguments.Environment["DOTNET_GCHeapHardLimit"] = HeapLimit;
        var started = new OperatorProcess(Process.Start(arguments)!, () => Scrape.OfAsync("https", metricsPort, token));
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false });
        try
        {
            await Waiting.UntilAsync($"{program} is ready", TimeSpan.FromSeconds(120), IsReadyAsync, cancellationToken);
            started.ReadyAfter = Stopwatch.GetElapsedTime(start);
            started._scraping = started.ScrapeAsync();
            return started;
        }
        catch
        {
            started.Dispose();
            throw;
        }

        async Task<bool> IsReadyAsync()
        {
            try
            {
                using var answer = await http.GetAsync(new Uri($"http://127.0.0.1:{port}/readyz"), cancellationToken);
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return started._process.HasExited ? throw new InvalidOperationException($"{program} ended; its log stands above") : false;
            }
        }
    }

    /// <summary>How much of one processor it takes, in percent.</summary>
    public async Task<double> MeasureLoadAsync(TimeSpan during, CancellationToken cancellationToken)
    {
        var before = _process.TotalProcessorTime;
        await Task.Delay(during, cancellationToken);
        _process.Refresh();
        return 100 * (_process.TotalProcessorTime - before) / during;
    }

    /// <summary>How many passes have found their cluster settled, and how long they took together.</summary>
    public async Task<(double Count, double Seconds)> ReadSettledPassesAsync()
    {
        var values = (await _scrape()).Values;
        return (Read("count"), Read("sum"));

        double Read(string part) =>
            values.GetValueOrDefault($$"""slotwise_pass_duration_seconds_{{part}}{outcome="settled"}""");
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    async Task ScrapeAsync()
    {
        using var timer = new PeriodicTimer(ScrapeInterval);
        var stop = _stop.Token;
        while (await timer.WaitForNextTickAsync(stop))
        {
            var scrape = await _scrape();
            if (scrape.Code != HttpStatusCode.OK)
            {
                throw new InvalidOperationException($"a scrape failed: {scrape}");
            }
        }
    }

    double Memory(string field)
    {
        // A figure without the cost of scrapes would flatter.
        if (_scraping.Exception is { } failure)
        {
            throw failure.GetBaseException();
        }

        var line = File.ReadLines($"/proc/{_process.Id}/status").Single(line => line.StartsWith(field, StringComparison.Ordinal));
        return long.Parse(line[field.Length..^"kB".Length], CultureInfo.InvariantCulture) * 1024 / 1e6;
    }
}
