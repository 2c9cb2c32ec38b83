using System.Net.Sockets;
using System.Text.Json;
using Slotwise.Data;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Archiving;

namespace Slotwise.Tools.Backups;

/// <summary>What runs in the archiver's pod.</summary>
sealed class ArchiverCommand(JobTask task, string clusterUid, TextWriter log)
{
    static readonly TimeSpan LooksEvery = TimeSpan.FromSeconds(0.5);

    readonly string _identity = JobCommand.ReadSecret(JobSecret.IdentityKey);
    ArchiveOrders _orders = ReadOrders();

    public static Command Build()
    {
        var command = new Command(ArchiverObjects.Command, "Archives writes for the operator") { Hidden = true };
        var uid = new Argument<string>("UID");
        command.Add(uid);
        command.SetAction((result, token) =>
        {
            var text = Environment.GetEnvironmentVariable(JobTask.Variable)
                ?? throw new UserErrorException("this runs only in the operator's pods: use spec.backup.continuous");
            var task = JsonSerializer.Deserialize(text, JobJson.Default.JobTask)!;
            var log = result.InvocationConfiguration.Output;
            return new ArchiverCommand(task, result.GetRequiredValue(uid), log).RunAsync(token);
        });
        return command;
    }

    static ArchiveOrders ReadOrders() => JsonSerializer.Deserialize(
        JobCommand.ReadSecret(ArchiverObjects.OrdersKey), ArchiveJson.Default.ArchiveOrders)!;

    async Task RunAsync(CancellationToken deleted)
    {
        using var stop = new CancellationTokenSource();
        await using var lingering = deleted.Register(() => stop.CancelAfter(ArchiverObjects.Lingers));
        using var store = JobStores.AddressOf(task.Store, Environment.GetEnvironmentVariable).Open();
        var servers = JobCommand.ServersOf(new(task.Namespace, task.Cluster), Credentials.ArchiverUser);
        var owner = BackupOwner.Of(task.Cluster, _identity, task.ClusterCreatedAt);
        var archiver = new Archiver(token => IfStillOurs(servers(token), stop), store, task.Namespace, owner)
        {
            Key = JobCommand.FindKey(task.Store),
            Orders = () => RefreshOrders(stop),
            Log = line => log.WriteLine($"{DateTime.UtcNow:O} {line}"),
        };
        await using var reports = Open(ClusterPorts.ArchiveReport, archiver);
        var started = DateTimeOffset.UtcNow;
        var running = archiver.RunAsync(stop.Token);
        while (!running.IsCompleted && !HasStoredSince(archiver.Report, started))
        {
            await Task.WhenAny(running, Task.Delay(LooksEvery, CancellationToken.None));
        }

        await using var ready = running.IsCompleted ? null : Open(ClusterPorts.ArchiverReady, archiver);
        await running;
    }

    static bool HasStoredSince(ArchiveReport report, DateTimeOffset time) =>
        report.Reason is null && report.History.ArchivedUntil > time.AddSeconds(1);

    /// <summary>The time is that of the question, so the lag of an archiver that hangs grows.</summary>
    ReportPort Open(int port, Archiver archiver) => new(
        TcpListener.Create(port),
        uid => uid == clusterUid ? archiver.Report with { At = DateTimeOffset.UtcNow } : null);

    ArchiveOrders RefreshOrders(CancellationTokenSource stop)
    {
        try
        {
            _orders = IfStillOurs(ReadOrders(), stop);
        }
        catch (Exception error) when (error is TransferException or IOException)
        {
            // The kubelet may be exchanging the files. The last orders stand.
        }

        return _orders;
    }

    /// <summary>A pod may outlast its cluster, and get the Secret of the next one of that name.</summary>
    T IfStillOurs<T>(T read, CancellationTokenSource stop)
    {
        if (JobCommand.ReadSecret(ArchiverObjects.UidKey) == clusterUid
            && JobCommand.ReadSecret(JobSecret.IdentityKey) == _identity)
        {
            return read;
        }

        stop.CancelAfter(TimeSpan.Zero);
        throw new TransferException(Failure.ClusterUnavailable, "the cluster was made again, so this archiver ends");
    }
}
