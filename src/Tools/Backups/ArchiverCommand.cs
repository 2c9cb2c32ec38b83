using System.Net.Sockets;
using System.Text.Json;
using Slotwise.Data;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Archiving;
using Slotwise.Data.Stores;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Backups;

/// <summary>The entry point of the archiver's pod.</summary>
sealed class ArchiverCommand(JobTask task, string clusterUid, TextWriter log)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(0.5);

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

    /// <summary>Waits until the archiver has stored a newer restorable point in time, or has stopped.</summary>
    static async Task AwaitProgressAsync(Archiver archiver, Task running)
    {
        // The first ArchivedUntil may be what an earlier archiver stored, so wait for it to advance.
        await WaitUntilAsync(() => archiver.Report.History.ArchivedUntil is not null, running);
        var first = archiver.Report.History.ArchivedUntil;
        await WaitUntilAsync(() => archiver.Report.History.ArchivedUntil > first, running);
    }

    static async Task WaitUntilAsync(Func<bool> condition, Task running)
    {
        while (!running.IsCompleted && !condition())
        {
            await Task.WhenAny(running, Task.Delay(PollInterval));
        }
    }

    async Task RunAsync(CancellationToken deleted)
    {
        using var stop = new CancellationTokenSource();
        await using var lingering = deleted.Register(() => stop.CancelAfter(ArchiverObjects.ShutdownDelay));
        using var store = StoreSecrets.OpenStore(task.Store);
        while (!stop.IsCancellationRequested)
        {
            await RunWithOneKeyAsync(store, stop);
        }
    }

    /// <summary>
    /// Runs an archiver until the encryption key in the Secret changes. It must then start anew with the new key,
    /// because restores decrypt with the current one.
    /// </summary>
    async Task RunWithOneKeyAsync(IStore store, CancellationTokenSource stop)
    {
        var key = StoreSecrets.ReadKey();
        var archiver = CreateArchiver(store, stop);
        using var runStop = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        await using var reports = Open(ClusterPorts.ArchiveReport, archiver);
        var running = archiver.RunAsync(runStop.Token);
        await AwaitProgressAsync(archiver, running);
        await using var ready = running.IsCompleted ? null : Open(ClusterPorts.ArchiverReady, archiver);
        await WaitUntilAsync(() => (StoreSecrets.ReadKey() ?? key) != key, running);

        // Let the uploads catch up first: an archiver that stops discards the writes that it has buffered on disk.
        await AwaitProgressAsync(archiver, running);
        await WaitUntilAsync(() => ArchiveStatus.KeepsUp(new(archiver.Report)), running);
        await runStop.CancelAsync();
        await running;
    }

    Archiver CreateArchiver(IStore store, CancellationTokenSource stop)
    {
        var servers = JobCommand.ServersOf(new(task.Namespace, task.Cluster), Credentials.ArchiverUser);
        var owner = BackupOwner.Of(task.Cluster, _identity, task.ClusterCreatedAt);
        return new Archiver(token => CheckStillOurs(servers(token), stop), store, task.Namespace, owner)
        {
            Key = JobCommand.FindKey(task.Store),
            Orders = () => RefreshOrders(stop),
            Log = line => log.WriteLine($"{DateTime.UtcNow:O} {line}"),
        };
    }

    ArchiveReportListener Open(int port, Archiver archiver) =>
        new(TcpListener.Create(port), uid => uid == clusterUid ? archiver.Report : null);

    ArchiveOrders RefreshOrders(CancellationTokenSource stop)
    {
        try
        {
            _orders = CheckStillOurs(ReadOrders(), stop);
        }
        catch (Exception error) when (error is TransferException or IOException)
        {
            // The kubelet may be updating the mounted Secret. Keep the settings that were last read from it.
        }

        return _orders;
    }

    /// <summary>
    /// Returns <paramref name="read"/>, just read from the mounted Secret, if that Secret still belongs to this
    /// cluster. Otherwise stops the archiver: its pod can outlive the cluster and get the Secret of a new one with the
    /// same name.
    /// </summary>
    T CheckStillOurs<T>(T read, CancellationTokenSource stop)
    {
        if (JobCommand.ReadSecret(ArchiverObjects.UidKey) == clusterUid
            && JobCommand.ReadSecret(JobSecret.IdentityKey) == _identity)
        {
            return read;
        }

        stop.CancelAfter(TimeSpan.Zero);
        throw new TransferException(Failure.ClusterUnavailable, "the cluster was recreated, so this archiver exits");
    }
}
