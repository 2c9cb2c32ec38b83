using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Slotwise.Data;
using Slotwise.Data.Stores;
using Slotwise.Kubernetes.Client;
using Slotwise.Tools.Live;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Backups;

/// <summary>
/// A pod like a Job's, which lends its store to this terminal through a port-forward. A terminal cannot mount a PVC,
/// and seldom has a Job's network and identity.
/// </summary>
sealed class StorePod(KubernetesClient api, NamedStore named) : IAsyncDisposable
{
    const string Listening = "listening on port ";

    static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(2);

    readonly Tunnels _tunnels = new(api, named.Namespace);
    readonly string _name = $"{named.Cluster}-store-{Random.Shared.GetHexString(5, lowercase: true)}";
    bool _mayExist;

    /// <summary>What runs in the pod.</summary>
    public static Command BuildCommand()
    {
        var hash = new Argument<string>("HASH");
        var command = new Command("relay", "Lends a store to a terminal") { hash };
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
            await Console.Out.WriteLineAsync($"{Listening}{((IPEndPoint)listener.LocalEndpoint).Port}");
            await relay.ServeAsync(listener, token);
        });
        return command;
    }

    public async Task<IStore> OpenAsync(CancellationToken token)
    {
        var password = RandomNumberGenerator.GetHexString(64);
        var settings = named.Job with { Image = named.Job.Image ?? await FindImageAsync(token) };
        var pod = JobObjects.BuildRelay(
            named.Spec,
            new JobTask(named.Namespace, named.Cluster, named.Store),
            settings,
            ["backup", "relay", StoreRelay.HashOf(password)],
            await api.HasGroupAsync("security.openshift.io", token));
        pod = pod with { Spec = StoreAffinity.Prefer(pod.Spec!, named.Store, await FindHeldStoresAsync(token)) };
        _mayExist = true;
        try
        {
            await api.CreateAsync(pod with { Metadata = pod.Metadata with { Name = _name } }, CancellationToken.None);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            _mayExist = false;
            throw new UserErrorException($"a pod has to read {named.Place}, and is refused: {error.Message}", error);
        }

        await Console.Error.WriteLineAsync($"Pod {_name} is opening {named.Place}.");
        var port = await AwaitPortAsync(settings.Image, token);
        return new RelayedStore(named.Place, password, limit => ConnectAsync(port, limit));
    }

    public async ValueTask DisposeAsync()
    {
        _tunnels.Dispose();
        try
        {
            if (_mayExist)
            {
                await api.DeleteAsync<V1Pod>(named.Namespace, _name, new DeleteOptions(), CancellationToken.None);
            }
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            if (error is not KubernetesApiException { IsNotFound: true })
            {
                await Console.Error.WriteLineAsync(
                    $"Warning: a pod may be left over: kubectl delete pod {_name} -n {named.Namespace}");
            }
        }
    }

    async Task<IReadOnlyList<string>> FindHeldStoresAsync(CancellationToken token)
    {
        var archivers = new ListOptions { LabelSelector = RedisClusterLabels.Archiver, Limit = null };
        try
        {
            return named.Store.Volume is null
                ? []
                : StoreAffinity.HeldBy((await api.ListAsync<V1Pod>(named.Namespace, archivers, token)).Items);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            return [];
        }
    }

    async Task<string> FindImageAsync(CancellationToken token) =>
        await SourceOutlook.FindImageAsync(api, named.Namespace, token)
        ?? await SourceOutlook.FindImageAsync(api, "slotwise-system", token)
        ?? await SourceOutlook.FindImageAsync(api, ns: null, token)
        ?? throw new UserErrorException(
            $"a pod has to read {named.Place}, and the operator's image is unknown: set spec.backup.job.image, or ask "
            + "for the right to list the operator's pods");

    async Task<int> AwaitPortAsync(string image, CancellationToken token)
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var pod = await api.GetAsync<V1Pod>(named.Namespace, _name, token);
            var state = pod.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container)?.State;
            if (state?.Terminated is { } end)
            {
                throw new UserErrorException(
                    $"pod {_name} has ended with exit code {end.ExitCode} ({end.Reason}): check job.resources, and "
                    + $"that its image {image} is not older than this program");
            }

            if (state?.Running is not null && await FindPortAsync(token) is { } port)
            {
                return port;
            }

            if (waited.Elapsed > StartsWithin || state?.Waiting?.Reason == "CreateContainerConfigError")
            {
                var trouble = FollowerObservation.TroubleOf(pod)
                    ?? "see the namespace's events, and whether a pod on another node has the volume";
                throw new UserErrorException($"pod {_name} has not started: {trouble}");
            }

            await Task.Delay(ClusterView.Backoff(waited.Elapsed) * 2, token);
        }
    }

    async Task<int?> FindPortAsync(CancellationToken token)
    {
        var log = await api.ReadLogAsync(new(named.Namespace, _name), JobObjects.Container, 10, false, token);
        var line = log.Split('\n').FirstOrDefault(one => one.StartsWith(Listening, StringComparison.Ordinal));
        return int.TryParse(line?[Listening.Length..], CultureInfo.InvariantCulture, out var port) ? port : null;
    }

    async Task<Stream> ConnectAsync(int port, CancellationToken token)
    {
        try
        {
            return await _tunnels.ConnectAnewAsync(_name, port, token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden || error.IsNotFound)
        {
            throw new TransferException(
                Failure.StoreRefused, $"cannot forward a port to pod {_name}: {ErrorText.TryDescribe(error)}");
        }
    }
}
