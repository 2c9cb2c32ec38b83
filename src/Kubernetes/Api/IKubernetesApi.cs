namespace Slotwise.Kubernetes.Api;

/// <summary>
/// What this project asks of the Kubernetes API. HTTP stays behind it, so that all else can run against a simulated
/// server on a simulated clock.
/// </summary>
/// <remarks>
/// Every method throws <see cref="KubernetesApiException"/> when the server refuses, and
/// <see cref="KubernetesUnreachableException"/> when no answer came. There is no general replace: the models are
/// partial, and a PUT would erase the fields that they do not know.
/// </remarks>
public interface IKubernetesApi
{
    Task<T> GetAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>An object's <c>metadata.managedFields</c>, which the models leave out. Empty where none are kept.</summary>
    Task<JsonArray> GetFieldManagersAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Task.FromResult(new JsonArray());

    /// <summary>Reads one page.</summary>
    Task<KubernetesList<T>> ListAsync<T>(string? ns, ListOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>Keeps only a part of each object; over HTTP, thousands of objects are never in memory whole.</summary>
    async Task<KubernetesList<T>> ListAsync<T>(string? ns, ListOptions options, Func<T, T> keep, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var page = await ListAsync<T>(ns, options, cancellationToken);
        return page with { Items = [.. page.Items.Select(keep)] };
    }

    /// <summary>Follows changes until the server closes the watch.</summary>
    IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(string? ns, WatchOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>
    /// The same for a caller that keeps only a part of each object. A watch holds on to its last event, so over HTTP
    /// the part is taken at once; other watches leave that to the caller.
    /// </summary>
    IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string? ns, WatchOptions options, Func<T, T> keep, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => WatchAsync<T>(ns, options, cancellationToken);

    Task<T> CreateAsync<T>(T obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>
    /// Has the server check a creation in full, admission included, and store nothing. A name that is taken is refused
    /// last. The object is JSON, as a policy may judge fields that the models do not know.
    /// </summary>
    /// <returns>The object as admission would change it.</returns>
    Task<T> DryRunCreateAsync<T>(string ns, JsonObject obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>
    /// Server-side apply. The object has its name and the owned fields only, no resourceVersion and no status. Fields
    /// that the manager applied before and no longer gives are removed.
    /// </summary>
    Task<T> ApplyAsync<T>(T obj, ApplyOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>JSON merge patch (RFC 7386): the one way to remove a field by a null.</summary>
    Task<T> MergePatchAsync<T>(string? ns, string name, JsonObject patch, string? subresource, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>409 if the lease was written since its <c>metadata.resourceVersion</c>.</summary>
    Task<V1Lease> ReplaceLeaseAsync(V1Lease lease, CancellationToken cancellationToken);

    /// <summary>The object may live on until its finalizers are gone and its grace period is over.</summary>
    Task DeleteAsync<T>(string? ns, string name, DeleteOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>Deletes a pod as a drain does: 429 if its disruption budget does not allow it now.</summary>
    Task EvictAsync(string ns, string pod, DeleteOptions options, CancellationToken cancellationToken);
}

/// <summary>
/// One page of a list. A watch may start at its resource version; Continue is where the next page starts, null after
/// the last one.
/// </summary>
public sealed record KubernetesList<T>(IReadOnlyList<T> Items, string ResourceVersion, string? Continue);

public enum WatchEventType
{
    Added,
    Modified,
    Deleted,

    /// <summary>Only the resource version moved on: a place to resume from.</summary>
    Bookmark,
}

/// <summary>
/// One change. The object is the one after the change, the last one if deleted, null for a bookmark. An ERROR event
/// becomes a <see cref="KubernetesApiException"/>.
/// </summary>
public sealed record WatchEvent<T>(WatchEventType Type, T? Object, string ResourceVersion)
    where T : class;
