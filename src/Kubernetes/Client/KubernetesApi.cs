using System.Net;
using System.Net.Http.Headers;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Polly;
using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// <see cref="IKubernetesApi"/> over HTTP. At most <see cref="MaxRequestsInFlight"/> requests besides watches run at
/// once, each attempt within <see cref="RequestTimeout"/>. Creations and lease writes are never retried.
/// </summary>
public sealed class KubernetesApi(
    KubernetesConfiguration configuration, TimeProvider time, ILogger<KubernetesApi>? logger = null)
    : IKubernetesApi, IDisposable
{
    public const int MaxRequestsInFlight = 20;

    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The longest wait for a part of a log. The API server waits much longer for a lost node.</summary>
    static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(10);

    readonly ApiTransport _transport = new(configuration, time);
    readonly ILogger _logger = logger ?? NullLogger<KubernetesApi>.Instance;
    readonly ResiliencePipeline _retry = RequestRetry.Create(time);
    readonly SemaphoreSlim _inFlight = new(MaxRequestsInFlight);
    readonly SemaphoreSlim _largeEvents = new(2);

    /// <summary>
    /// Limits concurrent Secret lists, striped by namespace. A resource can reference hundreds of 1 MB Secrets, which
    /// would otherwise fill the memory and the request queue.
    /// </summary>
    readonly SemaphoreSlim[] _secretLists = [.. Enumerable.Range(0, 8).Select(_ => new SemaphoreSlim(2))];

    /// <summary>Whether patches are sent as server-side dry runs. Other writes then throw.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The cheapest way to see whether the server can be reached.</summary>
    public Task<KubernetesVersion> GetVersionAsync(CancellationToken cancellationToken) =>
        ReadOneAsync(
            new Call(HttpMethod.Get, "/version", Retryable: true),
            ClientJson.Default.KubernetesVersion,
            cancellationToken);

    /// <summary>Whether the server has an API group. Also false if this user may not use discovery.</summary>
    public async Task<bool> HasGroupAsync(string group, CancellationToken cancellationToken)
    {
        try
        {
            var call = new Call(HttpMethod.Get, "/apis", Retryable: true);
            var answer = await ReadOneAsync(call, ClientJson.Default.JsonObject, cancellationToken);
            return answer["groups"] is JsonArray groups && groups.Any(known => (string?)known?["name"] == group);
        }
        catch (KubernetesApiException error) when (error.IsForbidden || error.IsNotFound)
        {
            return false;
        }
    }

    public Task<T> GetAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        ReadOneAsync(
            new Call(HttpMethod.Get, RequestUri.Object<T>(ns, name), Retryable: true),
            T.JsonTypeInfo,
            cancellationToken);

    public async Task<JsonArray> GetFieldManagersAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var call = new Call(HttpMethod.Get, RequestUri.Object<T>(ns, name), Retryable: true);
        var json = await ReadOneAsync(call, ClientJson.Default.JsonObject, cancellationToken);
        return json["metadata"]?["managedFields"] as JsonArray ?? [];
    }

    public Task<KubernetesList<T>> ListAsync<T>(string? ns, ListOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        ListAsync<T>(ns, options, trim: item => item, cancellationToken);

    public async Task<KubernetesList<T>> ListAsync<T>(
        string? ns, ListOptions options, Func<T, T> trim, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var call = new Call(HttpMethod.Get, RequestUri.List<T>(ns, options), Retryable: true);
        var semaphore = typeof(T) == typeof(V1Secret)
            ? _secretLists[(uint)(ns ?? "").GetHashCode(StringComparison.Ordinal) % _secretLists.Length]
            : null;
        await (semaphore?.WaitAsync(cancellationToken) ?? Task.CompletedTask);
        try
        {
            return await SendAsync(call, ReadPageAsync, cancellationToken);
        }
        catch (JsonException exception)
        {
            throw Unreadable(call, exception);
        }
        finally
        {
            semaphore?.Release();
        }

        async Task<KubernetesList<T>> ReadPageAsync(
            HttpContent content, Action onProgress, CancellationToken linkedToken)
        {
            await using var body = await content.ReadAsStreamAsync(linkedToken);
            return await new ListReader<T>(trim).ReadAsync(body, onProgress, linkedToken);
        }
    }

    public IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string? ns, WatchOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => WatchAsync<T>(ns, options, trim: item => item, cancellationToken);

    public async IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string? ns, WatchOptions options, Func<T, T> trim, [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var call = new Call(HttpMethod.Get, RequestUri.Watch<T>(ns, options), Retryable: false);

        using var response = await _transport.OpenAsync(
            (client, credential, token) => client.SendAsync(call.ToMessage(), credential, token), cancellationToken);

        // A client-side timeout, in case the server does not close the watch on time.
        using var overdue = new CancellationTokenSource(options.Timeout + RequestTimeout, time);
        using var linkedToken = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, overdue.Token);
        await using var stream = await response.Content.ReadAsStreamAsync(linkedToken.Token);
        await using var events = WatchReader.ReadAsync(stream, trim, _largeEvents, _logger, linkedToken.Token)
            .GetAsyncEnumerator(linkedToken.Token);
        while (await MoveNextAsync(events, call, cancellationToken))
        {
            yield return events.Current;
        }
    }

    public Task<T> CreateAsync<T>(T obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(obj, T.JsonTypeInfo);
        var call = new Call(HttpMethod.Post, KubernetesKind.Of<T>().Path(obj.Metadata.NamespaceProperty), false, body, "application/json");
        return ReadOneAsync(call, T.JsonTypeInfo, cancellationToken);
    }

    public Task<T> DryRunCreateAsync<T>(string ns, JsonObject obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(obj, ClientJson.Default.JsonObject);
        var call = new Call(
            HttpMethod.Post,
            $"{KubernetesKind.Of<T>().Path(ns)}?dryRun=All",
            Retryable: false,
            body,
            "application/json");
        return ReadOneAsync(call with { IsDryRun = true }, T.JsonTypeInfo, cancellationToken);
    }

    public Task<T> ApplyAsync<T>(T obj, ApplyOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(obj, T.JsonTypeInfo);
        var call = new Call(
            HttpMethod.Patch, RequestUri.Apply(obj, options), Retryable: true, body, "application/apply-patch+yaml")
        {
            IsDryRun = options.DryRun,
        };
        return ReadOneAsync(call, T.JsonTypeInfo, cancellationToken);
    }

    public Task<T> MergePatchAsync<T>(string? ns, string name, JsonObject patch, string? subresource, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        // With a resourceVersion, retrying a patch that succeeded would cause a conflict.
        var retryable = patch["metadata"]?["resourceVersion"] is null;
        var body = JsonSerializer.SerializeToUtf8Bytes(patch, ClientJson.Default.JsonObject);
        var type = $"application/{(subresource == V1Pod.Resize ? "strategic-" : "")}merge-patch+json";
        var call = new Call(HttpMethod.Patch, RequestUri.Object<T>(ns, name, subresource), retryable, body, type);
        return ReadOneAsync(call, T.JsonTypeInfo, cancellationToken);
    }

    public Task<V1Lease> ReplaceLeaseAsync(V1Lease lease, CancellationToken cancellationToken)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(lease, V1Lease.JsonTypeInfo);
        var uri = RequestUri.Object<V1Lease>(lease.Metadata.NamespaceProperty, lease.Metadata.Name ?? "");
        return ReadOneAsync(
            new Call(HttpMethod.Put, uri, Retryable: false, body, "application/json"),
            V1Lease.JsonTypeInfo,
            cancellationToken);
    }

    public async Task DeleteAsync<T>(string? ns, string name, DeleteOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var body = DeletionBodies.ForDelete(options);
        var call = new Call(
            HttpMethod.Delete, RequestUri.Object<T>(ns, name), Retryable: true, body, "application/json");
        var attempts = 0;
        try
        {
            await _retry.ExecuteAsync(
                async token =>
                {
                    attempts++;
                    await SendOnceAsync(call, ReadBodyAsync, token);
                },
                cancellationToken);
        }
        catch (KubernetesApiException refusal) when (refusal.IsNotFound && attempts > 1)
        {
            // An earlier attempt deleted the object, but its response was lost.
        }
    }

    public async Task EvictAsync(string ns, string pod, DeleteOptions options, CancellationToken cancellationToken)
    {
        var body = DeletionBodies.ForEviction(ns, pod, options);

        // Never retried: a 429 means that the disruption budget is exhausted, and the caller must decide again.
        await SendAsync(
            new Call(
                HttpMethod.Post,
                RequestUri.Object<V1Pod>(ns, pod, "eviction"),
                Retryable: false,
                body,
                "application/json"),
            cancellationToken);
    }

    /// <summary>Reads the last log lines of a container, or of its previous run.</summary>
    public async Task<string> ReadLogAsync(NamespacedName pod, string container, int lines, bool isPrevious, CancellationToken cancellationToken)
    {
        var body = await SendAsync(
            new Call(HttpMethod.Get, RequestUri.Log(pod, container, lines, isPrevious), Retryable: false),
            cancellationToken);
        return System.Text.Encoding.UTF8.GetString(body);
    }

    /// <summary>Streams a container's log. Each line begins with its time in RFC 3339 form.</summary>
    /// <exception cref="TimeoutException">Nothing came for <see cref="LogTimeout"/>, unless following.</exception>
    public async IAsyncEnumerable<string> StreamLogAsync(
        NamespacedName pod, LogRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var call = new Call(HttpMethod.Get, RequestUri.Log(pod, request), Retryable: false);
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var response = await AwaitAsync(_transport.OpenAsync(
            (client, credential, token) => client.SendAsync(call.ToMessage(), credential, token), abort.Token));
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(abort.Token));
        while (await AwaitAsync(reader.ReadLineAsync(abort.Token).AsTask()) is { } line)
        {
            yield return line;
        }

        async Task<T> AwaitAsync<T>(Task<T> read)
        {
            try
            {
                return await read.WaitAsync(request.Follows ? Timeout.InfiniteTimeSpan : LogTimeout, time, abort.Token);
            }
            catch (TimeoutException)
            {
                await abort.CancelAsync();
                throw;
            }
            catch (Exception exception) when (ApiTransport.IsConnectionFailure(exception, cancellationToken))
            {
                throw _transport.Unreachable(exception);
            }
        }
    }

    /// <summary>Connects to a port of a pod through the API server, as <c>kubectl port-forward</c> does.</summary>
    public async Task<ForwardedStream> ForwardAsync(
        string ns, string pod, int port, CancellationToken cancellationToken) =>
        new(await _transport.OpenAsync(
            (client, credential, token) => client.ForwardAsync(ns, pod, port, credential, token), cancellationToken));

    /// <summary>Opens a tunnel to a pod's ports that carries SPDY. An API server before 1.31 answers 400.</summary>
    public Task<WebSocket> OpenTunnelAsync(string ns, string pod, CancellationToken cancellationToken) =>
        _transport.OpenAsync(
            (client, credential, token) => client.OpenTunnelAsync(ns, pod, credential, token), cancellationToken);

    /// <summary>Starts a command in a container, as <c>kubectl exec</c> does.</summary>
    public Task<WebSocket> OpenExecAsync(NamespacedName pod, ExecRequest exec, CancellationToken cancellationToken) =>
        _transport.OpenAsync(
            (client, credential, token) => client.ExecAsync(pod, exec, credential, token), cancellationToken);

    public void Dispose()
    {
        _transport.Dispose();
        _inFlight.Dispose();
        _largeEvents.Dispose();
        Array.ForEach(_secretLists, semaphore => semaphore.Dispose());
    }

    async Task<TResponse> ReadOneAsync<TResponse>(
        Call call, JsonTypeInfo<TResponse> type, CancellationToken cancellationToken)
    {
        var body = await SendAsync(call, cancellationToken);
        try
        {
            return JsonSerializer.Deserialize(body, type) ?? throw new JsonException("null");
        }
        catch (JsonException exception)
        {
            throw Unreadable(call, exception);
        }
    }

    Task<byte[]> SendAsync(Call call, CancellationToken cancellationToken) =>
        SendAsync(call, ReadBodyAsync, cancellationToken);

    static Task<byte[]> ReadBodyAsync(HttpContent content, Action onProgress, CancellationToken linkedToken) =>
        content.ReadAsByteArrayAsync(linkedToken);

    async Task<T> SendAsync<T>(Call call, ResponseReader<T> read, CancellationToken cancellationToken) =>
        call.Retryable
            ? await _retry.ExecuteAsync(token => new ValueTask<T>(SendOnceAsync(call, read, token)), cancellationToken)
            : await SendOnceAsync(call, read, cancellationToken);

    async Task<T> SendOnceAsync<T>(Call call, ResponseReader<T> read, CancellationToken cancellationToken)
    {
        if (IsDryRun && !call.IsDryRun && call.Method != HttpMethod.Get)
        {
            // Deletions and evictions read their options from the body, and would ignore the query parameter.
            call = call.Method == HttpMethod.Patch
                ? call with { Uri = $"{call.Uri}{(call.Uri.Contains('?', StringComparison.Ordinal) ? '&' : '?')}dryRun=All" }
                : throw new InvalidOperationException($"{call.Method} has no dry run");
        }

        await _inFlight.WaitAsync(cancellationToken);
        try
        {
            return await _transport.SendAsync(call.ToMessage, read, cancellationToken);
        }
        finally
        {
            _inFlight.Release();
        }
    }

    async Task<bool> MoveNextAsync<T>(IAsyncEnumerator<WatchEvent<T>> events, Call call, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        try
        {
            return await events.MoveNextAsync();
        }
        catch (JsonException exception)
        {
            throw Unreadable(call, exception);
        }
        catch (Exception exception) when (ApiTransport.IsConnectionFailure(exception, cancellationToken))
        {
            throw _transport.Unreachable(exception);
        }
    }

    static KubernetesApiException Unreadable(Call call, JsonException exception) => new(
        HttpStatusCode.InternalServerError,
        new V1Status { Status = "Failure", Reason = "Unreadable", Message = $"{call.Method} {call.Uri}: the answer cannot be read: {exception.Message}" });

    sealed record Call(HttpMethod Method, string Uri, bool Retryable, byte[]? Body = null, string? ContentType = null)
    {
        /// <summary>Whether this API request already asks for a server-side dry run.</summary>
        public bool IsDryRun { get; init; }

        public HttpRequestMessage ToMessage()
        {
            var message = new HttpRequestMessage(Method, Uri);
            if (Body is not null)
            {
                message.Content = new ByteArrayContent(Body);
                message.Content.Headers.ContentType = new MediaTypeHeaderValue(ContentType!);
            }

            return message;
        }
    }
}
