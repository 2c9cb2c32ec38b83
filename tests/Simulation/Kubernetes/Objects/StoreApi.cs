using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <summary>The store behind the port that controllers are written against. It always answers, at once.</summary>
/// <param name="writer">Who owns the fields that are written.</param>
sealed class StoreApi(Store store, string writer) : IKubernetesApi
{
    public Task<T> GetAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Answer(() => store.Get<T>(ns, name));

    public Task<KubernetesList<T>> ListAsync<T>(string? ns, ListOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        Answer(() => new KubernetesList<T>([.. store.List<T>(ns, options.LabelSelector)], "", null));

    public IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(string? ns, WatchOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => throw new NotSupportedException("who is this near to the store listens to it");

    public Task<T> CreateAsync<T>(T obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Answer(() => store.Create(obj, writer));

    public Task<T> DryRunCreateAsync<T>(string ns, JsonObject obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        Answer(() => store.DryRunCreate<T>(obj));

    public Task<T> ApplyAsync<T>(T obj, ApplyOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Answer(() => store.Apply(obj, options));

    public Task<T> MergePatchAsync<T>(string? ns, string name, JsonObject patch, string? subresource, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Answer(() => store.Patch<T>(ns, name, patch, subresource, writer));

    public Task<V1Lease> ReplaceLeaseAsync(V1Lease lease, CancellationToken cancellationToken) => Answer(() => store.Replace(lease, writer));

    public Task DeleteAsync<T>(string? ns, string name, DeleteOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Answer(() =>
        {
            store.Delete<T>(ns, name, options);
            return true;
        });

    public Task EvictAsync(string ns, string pod, DeleteOptions options, CancellationToken cancellationToken) => throw new NotSupportedException("budgets are another's business");

    /// <summary>A refusal is the task's, as it would be over HTTP, never the call's.</summary>
    static Task<TAnswer> Answer<TAnswer>(Func<TAnswer> ask)
    {
        try
        {
            return Task.FromResult(ask());
        }
        catch (KubernetesApiException e)
        {
            return Task.FromException<TAnswer>(e);
        }
    }
}
