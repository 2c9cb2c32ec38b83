using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Gateway.Tests;

/// <summary>A real server as in a pod: on the usual ports of a loopback address of its own. It ends with this process, however that ends.</summary>
sealed class LoopbackServer(string pod, string hostname, string ip, string[] arguments) : IAsyncDisposable
{
    public const int BusPort = 16379;

    const string RunUntilInputCloses = "\"$@\" & echo $!; read -r _; kill -9 $! 2>/dev/null; wait";

    public static readonly RedisConnectionOptions Patient = new() { ConnectTimeout = TimeSpan.FromSeconds(20), CommandTimeout = TimeSpan.FromSeconds(20) };

    readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("slotwise-gateway-");
    Process? _shell;
    string _processId = "";

    public string Pod => pod;

    public string Hostname => hostname;

    public string Ip { get; private set; } = ip;

    public string Id { get; } = RandomNumberGenerator.GetHexString(40, lowercase: true);

    public string NodesFile => Path.Combine(_directory.FullName, "nodes.conf");

    /// <summary>Starts it, at another address if one is given, and waits until it answers.</summary>
    public async Task StartAsync(string? at = null)
    {
        Ip = at ?? Ip;
        string[] command =
        [
            "-c", RunUntilInputCloses, "sh", ServerPrograms.Default, "--bind", Ip, "--port", $"{ClusterPorts.Data}", "--protected-mode", "no", "--dir", _directory.FullName,
            "--logfile", "server.log", "--save", "", "--cluster-enabled", "yes", "--cluster-port", $"{BusPort}", "--cluster-node-timeout", "60000",
            "--cluster-announce-ip", Ip, "--bind-source-addr", Ip, "--cluster-announce-hostname", hostname, .. arguments,
        ];
        _shell = Process.Start(new ProcessStartInfo("sh", command) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true })!;
        _processId = (await _shell.StandardOutput.ReadLineAsync())!;
        for (var start = Stopwatch.StartNew(); ; await Task.Delay(10))
        {
            try
            {
                await SendAsync("PING");
                return;
            }
            catch (RedisConnectionException) when (start.Elapsed < Patient.ConnectTimeout)
            {
            }
        }
    }

    /// <summary>On a new connection, past the gateway.</summary>
    public async Task<RespValue> SendAsync(params RedisArgument[] command)
    {
        await using var connection = await RedisConnection.ConnectAsync(new RedisEndpoint(Ip, ClusterPorts.Data), options: Patient);
        return await connection.ExecuteAsync(new RedisCommand(command));
    }

    /// <summary>The number in INFO ALL that follows these words.</summary>
    public async Task<long> CountAsync(string words) => (await SendAsync("INFO", "ALL")).AsText()!.Split(words) is [_, var rest, ..]
        ? long.Parse(string.Concat(rest.TakeWhile(char.IsAsciiDigit)), CultureInfo.InvariantCulture)
        : 0;

    /// <summary>The process stands still, and its kernel goes on answering.</summary>
    public Task FreezeAsync() => SignalAsync("-STOP");

    public Task ThawAsync() => SignalAsync("-CONT");

    public async Task KillAsync()
    {
        using var shell = Interlocked.Exchange(ref _shell, null);
        shell?.StandardInput.Close();
        await (shell?.WaitForExitAsync() ?? Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _directory.Delete(recursive: true);
    }

    async Task SignalAsync(string signal)
    {
        using var kill = Process.Start("sh", ["-c", $"kill {signal} {_processId}"]);
        await kill.WaitForExitAsync();
    }
}
