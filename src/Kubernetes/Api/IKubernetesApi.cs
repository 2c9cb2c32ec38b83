namespace Slotwise.Kubernetes.Api;

/// <summary>
/// The Kubernetes API operations that this project uses. The interface hides HTTP, so all other code can run against a
/// simulated server and clock.
/// </summary>
/// <remarks>
/// Every method throws <see cref="KubernetesApiException"/> for an error response, and <see
/// cref="KubernetesUnreachableException"/> if there is no response. There is no general replace: the models are
/// partial, and a PUT would erase the fields that they do not know.
/// </remarks>
public interface IKubernetesApi
{
    Task<T> GetAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>Reads <c>metadata.managedFields</c>, which the models omit. Empty if none are recorded.</summary>
    Task<JsonArray> GetFieldManagersAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => Task.FromResult(new JsonArray());

    /// <summary>Reads one page.</summary>
    Task<KubernetesList<T>> ListAsync<T>(string? ns, ListOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>Reads one page and trims each object. The HTTP client trims while reading, to save memory.</summary>
    async Task<KubernetesList<T>> ListAsync<T>(
        string? ns, ListOptions options, Func<T, T> trim, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var page = await ListAsync<T>(ns, options, cancellationToken);
        return page with { Items = [.. page.Items.Select(trim)] };
    }

    /// <summary>Streams changes until the server closes the watch.</summary>
    IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(string? ns, WatchOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>
    /// Watches for a caller that keeps only part of each object. A watch retains its last event, so the HTTP client
    /// trims objects immediately. Other implementations leave that to the caller.
    /// </summary>
    IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string? ns, WatchOptions options, Func<T, T> trim, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => WatchAsync<T>(ns, options, cancellationToken);

    Task<T> CreateAsync<T>(T obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>
    /// Validates a creation, including admission, without storing it. A name conflict is checked last. The object is
    /// raw JSON, because a policy may check fields that the models do not know.
    /// </summary>
    /// <returns>The object as admission would mutate it.</returns>
    Task<T> DryRunCreateAsync<T>(string ns, JsonObject obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>
    /// Server-side apply. The object must have only its name and the owned fields, without resourceVersion or status.
    /// Fields that the manager applied earlier and now omits are removed.
    /// </summary>
    Task<T> ApplyAsync<T>(T obj, ApplyOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>JSON merge patch (RFC 7386). It is the only method in which a null removes a field.</summary>
    Task<T> MergePatchAsync<T>(string? ns, string name, JsonObject patch, string? subresource, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>Fails with 409 if the lease has changed since its <c>metadata.resourceVersion</c>.</summary>
    Task<V1Lease> ReplaceLeaseAsync(V1Lease lease, CancellationToken cancellationToken);

    /// <summary>The object may remain until its finalizers are removed and its grace period has passed.</summary>
    Task DeleteAsync<T>(string? ns, string name, DeleteOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>;

    /// <summary>Evicts a pod as a drain does. Fails with 429 if its PodDisruptionBudget does not allow it.</summary>
    Task EvictAsync(string ns, string pod, DeleteOptions options, CancellationToken cancellationToken);
}

/// <summary>One page of a list. A watch can start at its resource version. Continue is null on the last page.</summary>
public sealed record KubernetesList<T>(IReadOnlyList<T> Items, string ResourceVersion, string? Continue);

public enum WatchEventType
{
    Added,
    Modified,
    Deleted,

    /// <summary>Only the resource version has advanced. A watch can resume from it.</summary>
    Bookmark,
}

/// <summary>
/// A watch event. Object is the new state, the last state for a deletion, or null for a bookmark. An ERROR event is
/// thrown as a <see cref="KubernetesApiException"/>.
/// </summary>
public sealed record WatchEvent<T>(WatchEventType Type, T? Object, string ResourceVersion)
    where T : class;
