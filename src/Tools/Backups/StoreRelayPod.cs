using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Slotwise.Data;
using Slotwise.Data.Stores;
using Slotwise.Kubernetes.Client;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Backups;

/// <summary>
/// A Job-like pod that gives the CLI access to a store through a port-forward. The CLI cannot mount a PVC, and seldom
/// has a Job's network access and identity.
/// </summary>
sealed class StoreRelayPod(KubernetesApi api, NamedStore named) : IAsyncDisposable
{
    const string Listening = "listening on port ";

    readonly TunnelPool _tunnels = new(api, named.Namespace);
    readonly StoreAccessPod _pod = new(api, named, "store");

    /// <summary>Builds the hidden <c>relay</c> command, which serves a backup store to the CLI from a pod.</summary>
    public static Command BuildCommand()
    {
        var hash = new Argument<string>("HASH");
        var command = new Command("relay", "Gives the CLI access to a store") { hash };
        command.Hidden = true;
        command.SetAction(async (result, token) =>
        {
            var text = Environment.GetEnvironmentVariable(JobTask.Variable)
                ?? throw new UserErrorException("this runs only in the pods that slotwise backup starts");
            var store = JsonSerializer.Deserialize(text, JobJson.Default.JobTask)!.Store;
            var address = JobStores.AddressOf(store, Environment.GetEnvironmentVariable);
            using var relay = new StoreRelay(address, result.GetRequiredValue(hash));
            using var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            Console.Out.WriteLine($"{Listening}{((IPEndPoint)listener.LocalEndpoint).Port}");
            await relay.ServeAsync(listener, token);
        });
        return command;
    }

    public async Task<IStore> OpenAsync(CancellationToken token)
    {
        var password = RandomNumberGenerator.GetHexString(64);
        var task = new JobTask(named.Namespace, named.Cluster, named.Store);
        string[] arguments = ["backup", "relay", StoreRelay.HashOf(password)];
        await _pod.CreateAsync(
            (settings, isOpenShift) => JobObjects.BuildRelayPod(named.Spec, task, settings, arguments, isOpenShift),
            token);
        Console.Error.WriteLine($"Pod {_pod.Name} is opening {named.Place}.");
        var port = await AwaitPortAsync(token);
        return new RelayedStore(named.Place, password, limit => ConnectAsync(port, limit));
    }

    public ValueTask DisposeAsync()
    {
        _tunnels.Dispose();
        return _pod.DisposeAsync();
    }

    async Task<int> AwaitPortAsync(CancellationToken token)
    {
        while (true)
        {
            var isRunning = (await _pod.CheckAsync(mayTakeLong: false, token))?.Running is not null;
            var log = isRunning ? await _pod.ReadLinesAsync(lines: 10, token) : [];
            var line = Array.Find(log, one => one.StartsWith(Listening, StringComparison.Ordinal));
            if (int.TryParse(line?[Listening.Length..], CultureInfo.InvariantCulture, out var port))
            {
                return port;
            }

            await Task.Delay(_pod.Backoff, token);
        }
    }

    async Task<Stream> ConnectAsync(int port, CancellationToken token)
    {
        try
        {
            return await _tunnels.ConnectNewAsync(_pod.Name, port, token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden || error.IsNotFound)
        {
            throw new TransferException(
                Failure.StoreRefused, $"cannot forward a port to pod {_pod.Name}: {ErrorText.TryDescribe(error)}");
        }
    }
}
