using System.Diagnostics;
using System.Globalization;
using Slotwise.Bench.Footprint;
using Slotwise.Bench.OnCluster;
using Slotwise.Gateway.Tests;

namespace Slotwise.Bench.Gateway;

/// <summary>The native <c>slotwise gateway</c> as a process of this machine, with the heap that its pod's memory limit gives it.</summary>
sealed class GatewayProcess(Process process, int port) : IDisposable
{
    /// <summary>The runtime takes 75 % of a container's 512 MiB. In hex.</summary>
    const string HeapLimit = "18000000";

    /// <summary>Of the route to the first master.</summary>
    public int Port => port;

    public double Megabytes => Memory("VmRSS:");

    public double MostMegabytes => Memory("VmHWM:");

    public TimeSpan ProcessorTime => process.TotalProcessorTime;

    public static async Task<GatewayProcess> StartAsync(LoopbackCluster cluster, CancellationToken cancellationToken)
    {
        var settings = cluster.Write(System.Text.Encoding.UTF8.GetString(cluster.Settings.ToJson()));
        var start = new ProcessStartInfo(OperatorProcess.Native, ["gateway", "--settings", settings, "--seed", cluster[0].Ip, "--health-port", "0"])
        {
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_GCHeapHardLimit"] = HeapLimit },
        };
        var gateway = new GatewayProcess(Process.Start(start)!, cluster.Settings.Routes[1].ListenPort);
        try
        {
            await Waiting.UntilAsync("the gateway serves", TimeSpan.FromSeconds(30), ServesAsync, cancellationToken);
            return gateway;
        }
        catch
        {
            gateway.Dispose();
            throw;
        }

        async Task<bool> ServesAsync() => await Caller.AskRouteAsync(gateway.Port) is not null && await Caller.AskAsync(gateway.Port, "SET key value") == "+OK";
    }

    public void Dispose()
    {
        process.Kill();
        process.WaitForExit();
        process.Dispose();
    }

    double Memory(string field)
    {
        var line = File.ReadLines($"/proc/{process.Id}/status").Single(line => line.StartsWith(field, StringComparison.Ordinal));
        return long.Parse(line[field.Length..^"kB".Length], CultureInfo.InvariantCulture) * 1024 / 1e6;
    }
}
