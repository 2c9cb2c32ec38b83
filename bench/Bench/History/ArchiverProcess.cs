using System.Diagnostics;
using System.Text;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Archiving;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Data.Tests;
using Slotwise.Redis;

namespace Slotwise.Bench.History;

/// <summary>An archiver in its own process, with a temporary store. It answers each line with its report.</summary>
sealed class ArchiverProcess : IAsyncDisposable
{
    const string NoBases = "no bases";

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slotwise-bench-");
    readonly Process _process;

    public ArchiverProcess(LocalCluster cluster) => _process = Backups.FollowBenchmark.StartAsInPod(
        ["archiver", _folder.FullName, .. cluster.Nodes.Select(node => $"{node.Server.Endpoint.Port}")]);

    public static EncryptionKey Key { get; } = new("bench"u8);

    public string Folder => _folder.FullName;

    public StoreAddress Store => new(Folder);

    public double PeakMebibytes => _process.PeakWorkingSet64 / 1048576.0;

    public static async Task ServeAsync(string folder, string[] ports, CancellationToken token)
    {
        long? memoryLimit = null;
        using var store = new CountingStore(new StoreAddress(folder).Open());
        var owner = BackupOwner.Of("bench", "bench", DateTimeOffset.UnixEpoch);
        var archiver = new Archiver(ListAsync, store, "bench", owner) { Key = Key };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        var running = archiver.RunAsync(stop.Token);
        while (!running.IsCompleted && Console.ReadLine() is { } line)
        {
            memoryLimit = line == NoBases ? 1 : memoryLimit;
            Console.WriteLine($"{store.Requests} {archiver.Report.ToJson()}");
        }

        await stop.CancelAsync();
        await running;

        Task<IReadOnlyList<ServerAddress>> ListAsync(CancellationToken _) =>
            Task.FromResult<IReadOnlyList<ServerAddress>>([.. ports.Select(AddressOf)]);

        ServerAddress AddressOf(string port) => new(port, new("127.0.0.1", int.Parse(port, null)), null, memoryLimit);
    }

    public async Task<(int Requests, ArchiveReport Report)> AskAsync(string line = "")
    {
        await _process.StandardInput.WriteLineAsync(line);
        var words = (await _process.StandardOutput.ReadLineAsync())!.Split(' ', 2);
        return (int.Parse(words[0], null), ArchiveReport.Parse(Encoding.UTF8.GetBytes(words[1]))!);
    }

    /// <summary>So that a replay has all writes to do. The servers seem to lack the memory for a fork.</summary>
    public Task ForbidBasesAsync() => AskAsync(NoBases);

    /// <summary>Waits until the store has all writes so far.</summary>
    public Task CatchUpAsync()
    {
        var now = DateTimeOffset.UtcNow;
        return LocalCluster.UntilAsync(async () => (await AskAsync()).Report.History.ArchivedUntil > now);
    }

    public Task StopAsync()
    {
        _process.StandardInput.Close();
        return _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _process.Dispose();
        _folder.Delete(recursive: true);
    }
}
