using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Bench.Form;

/// <summary>An API server in memory that answers at once. It counts what is written to it.</summary>
sealed class MemoryApi : IKubernetesApi
{
    readonly Lock _lock = new();
    readonly Store _store = new(TimeProvider.System, new Random(1));
    readonly StoreApi _api;
    readonly List<Change> _changes = [];
    readonly List<ChannelWriter<Change>> _watches = [];

    public MemoryApi()
    {
        _api = new StoreApi(_store, "bench");
        _store.Listen(change =>
        {
            _changes.Add(change);
            _watches.ForEach(watch => watch.TryWrite(change));
        });
    }

    public int Writes { get; private set; }

    public Task<T> GetAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        lock (_lock)
        {
            return _api.GetAsync<T>(ns, name, cancellationToken);
        }
    }

    public Task<KubernetesList<T>> ListAsync<T>(string? ns, ListOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        lock (_lock)
        {
            return Task.FromResult(new KubernetesList<T>([.. _store.List<T>(ns, options.LabelSelector)], _store.Version.ToString(CultureInfo.InvariantCulture), null));
        }
    }

    public async IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(string? ns, WatchOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var channel = Channel.CreateUnbounded<Change>();
        lock (_lock)
        {
            var from = long.Parse(options.ResourceVersion ?? "0", CultureInfo.InvariantCulture);
            _changes.Where(change => change.Version > from).ToList().ForEach(change => channel.Writer.TryWrite(change));
            _watches.Add(channel.Writer);
        }

        await foreach (var change in channel.Reader.ReadAllAsync(cancellationToken))
        {
            if (change.Newest is T obj && (ns is null || obj.Metadata.NamespaceProperty == ns) && Labels.Match(options.LabelSelector, obj.Metadata.Labels))
            {
                var type = change.Before is null ? WatchEventType.Added : change.After is null ? WatchEventType.Deleted : WatchEventType.Modified;
                yield return new WatchEvent<T>(type, obj, change.Version.ToString(CultureInfo.InvariantCulture));
            }
        }
    }

    public Task<T> CreateAsync<T>(T obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Write(() => _api.CreateAsync(obj, cancellationToken));

    public Task<T> DryRunCreateAsync<T>(string ns, JsonObject obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        lock (_lock)
        {
            return _api.DryRunCreateAsync<T>(ns, obj, cancellationToken);
        }
    }

    public Task<T> ApplyAsync<T>(T obj, ApplyOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Write(() => _api.ApplyAsync(obj, options, cancellationToken));

    public Task<T> MergePatchAsync<T>(string? ns, string name, JsonObject patch, string? subresource, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Write(() => _api.MergePatchAsync<T>(ns, name, patch, subresource, cancellationToken));

    public Task<V1Lease> ReplaceLeaseAsync(V1Lease lease, CancellationToken cancellationToken) => Write(() => _api.ReplaceLeaseAsync(lease, cancellationToken));

    public Task DeleteAsync<T>(string? ns, string name, DeleteOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Write(() => _api.DeleteAsync<T>(ns, name, options, cancellationToken));

    public Task EvictAsync(string ns, string pod, DeleteOptions options, CancellationToken cancellationToken) => Write(() => _api.EvictAsync(ns, pod, options, cancellationToken));

    TAnswer Write<TAnswer>(Func<TAnswer> write)
    {
        lock (_lock)
        {
            Writes++;
            return write();
        }
    }
}
