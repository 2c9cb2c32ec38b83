using System.Text.Json;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Tests.Fakes;

namespace Slotwise.Bench.Footprint;

/// <summary>An API server over HTTP in which nothing changes. It lists what the simulated one holds, and counts and refuses writes. Every token may scrape.</summary>
sealed class SettledApi : IAsyncDisposable
{
    readonly Dictionary<string, Func<HttpContext, Task>> _lists = [];
    readonly Channel<V1Pod> _touched = Channel.CreateUnbounded<V1Pod>();
    readonly WebApplication _app;
    int _writes;

    /// <param name="objects">What there is.</param>
    /// <param name="hosts">How many Nodes there are.</param>
    /// <param name="only">The one cluster that it shows, also to commands; null for all.</param>
    public SettledApi(IKubernetesApi objects, int hosts, NamespacedName? only = null)
    {
        Serve<RedisCluster>();
        Serve<RedisBackup>();
        Serve<RedisRestore>();
        Serve<V1Job>();
        Serve<V1Pod>();
        Serve<V1Service>();
        Serve<V1ConfigMap>();
        Serve<V1Secret>();
        Serve<V1NetworkPolicy>();
        Serve<V1PodDisruptionBudget>();
        Serve<V1StatefulSet>();
        Serve<V1PersistentVolumeClaim>();
        _lists[KubernetesKind.Of<V1Node>().Path(null)] = context => HostList.WriteAsync(context, hosts, _ => { });
        _lists["/version"] = context => context.Response.WriteAsync("""{"major":"1","minor":"34","gitVersion":"v1.34.0"}""");
        if (only is var (ns, name))
        {
            _lists[KubernetesKind.Of<RedisCluster>().Path(ns, name)] = async context =>
                await context.Response.WriteAsJsonAsync(
                    await objects.GetAsync<RedisCluster>(ns, name, context.RequestAborted), RedisCluster.JsonTypeInfo);
        }

        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(AnswerAsync);

        void Serve<T>()
            where T : class, IKubernetesObject<T>
        {
            _lists[KubernetesKind.Of<T>().Path(null)] = ListAsync<T>;
            _lists[KubernetesKind.Of<T>().Path(only?.Namespace)] = ListAsync<T>;
        }

        async Task ListAsync<T>(HttpContext context)
            where T : class, IKubernetesObject<T>
        {
            var options = new ListOptions { LabelSelector = context.Request.Query["labelSelector"] };
            var items = (await objects.ListAsync<T>(only?.Namespace, options, context.RequestAborted)).Items
                .Select(item => JsonSerializer.Serialize(item, T.JsonTypeInfo));
            await context.Response.WriteAsync($$"""{"kind":"List","apiVersion":"v1","metadata":{"resourceVersion":"9"},"items":[{{string.Join(',', items)}}]}""");
        }
    }

    public string Kubeconfig { get; } = Path.GetTempFileName();

    public int Writes => _writes;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _app.StartAsync(cancellationToken);
        await File.WriteAllTextAsync(
            Kubeconfig,
            $$"""{"current-context": "a", "contexts": [{"name": "a", "context": {"cluster": "a"} }], "clusters": [{"name": "a", "cluster": {"server": "{{_app.Urls.Single()}}"} }]}""",
            cancellationToken);
    }

    /// <summary>Tells the watch of pods that one has changed, which starts a pass.</summary>
    public void Touch(V1Pod pod) => _touched.Writer.TryWrite(pod);

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        File.Delete(Kubeconfig);
    }

    async Task AnswerAsync(HttpContext context)
    {
        if (context.Request.Path.Value!.EndsWith("reviews", StringComparison.Ordinal))
        {
            await context.Response.WriteAsync("""{"status": {"authenticated": true, "user": {}, "allowed": true} }""");
        }
        else if (context.Request.Query.ContainsKey("dryRun"))
        {
            // As to a user who may only read. Then slotwise plan applies the patch itself.
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            await context.Response.WriteAsync("""{"kind":"Status","code":403,"message":"cannot patch resource"}""");
        }
        else if (context.Request.Method != "GET")
        {
            if (Interlocked.Increment(ref _writes) == 1)
            {
                await Console.Error.WriteLineAsync($"the first write: {context.Request.Path} {await new StreamReader(context.Request.Body).ReadToEndAsync()}");
            }

            context.Response.StatusCode = StatusCodes.Status403Forbidden;
        }
        else if (context.Request.Path == "/apis")
        {
            await context.Response.WriteAsync("""{"groups": []}""");
        }
        else if (context.Request.Query.ContainsKey("watch"))
        {
            await WatchAsync(context).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (_lists.TryGetValue(context.Request.Path.Value!, out var list))
        {
            await list(context);
        }
        else
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
        }
    }

    async Task WatchAsync(HttpContext context)
    {
        await context.Response.Body.FlushAsync();
        if (context.Request.Path != KubernetesKind.Of<V1Pod>().Path(null)
            || context.Request.Query["labelSelector"] != RedisClusterLabels.Cluster)
        {
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        }

        await foreach (var pod in _touched.Reader.ReadAllAsync(context.RequestAborted))
        {
            var changed = JsonSerializer.Serialize(pod, V1Pod.JsonTypeInfo);
            await context.Response.WriteAsync($$"""{"type":"MODIFIED","object":{{changed}}}""" + "\n");
        }
    }
}
