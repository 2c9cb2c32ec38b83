using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Slotwise.Entities.Crd;
using Slotwise.Kubernetes.Cache;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Kubernetes.Models;
using Slotwise.Operator.Hosting;
using Slotwise.Reconcilers;

namespace Slotwise.Operator.Tests.Hosting;

/// <summary>Certificates stand for a kind that a later release adds.</summary>
public sealed class SecondKindTests : ILoggerProvider, ILogger, IEntityController<V1Certificate>
{
    const string Cluster =
        """{"metadata":{"name":"orders","namespace":"shop","uid":"1"},"spec":{"shards":1,"image":"redis:7.0"}}""";

    readonly ConcurrentQueue<string> _seen = [];

    [Theory]
    [InlineData(404, "NotFound", "the server could not find the requested resource")]
    [InlineData(403, "Forbidden", "certificates is forbidden")]
    public async Task Clusters_run_while_a_newer_kind_lacks_its_CRD_or_rights(int code, string reason, string words)
    {
        await using var server = await ApiServer.StartAsync();
        server.Refuse = path => path.EndsWith("/certificates", StringComparison.Ordinal) ? (code, reason, words) : null;
        server.OnRequest = _seen.Enqueue;
        server.Answer = List;
        var configuration = KubernetesConfiguration.Load(server.Kubeconfig, null, TimeProvider.System);
        var options = new OperatorOptions { Kubernetes = configuration, LeaderElectionNamespace = "default" };
        IReadOnlyList<Func<KindServices, HostedKind>> kinds = [RedisClusterHosting.Create, HostCertificates];
        using var host = OperatorHost.CreateBuilder(options)
            .ConfigureLogging(logging => logging.ClearProviders().AddProvider(this))
            .ConfigureServices(services => services.AddSingleton(kinds))
            .Build();
        var health = host.Services.GetRequiredService<OperatorHealth>();

        await host.StartAsync();

        await SeeAsync("/redisclusters/orders/status");
        await SeeAsync("No Certificate is reconciled", words, "helm upgrade");
        Assert.Null(health.NotReadyReason ?? health.Fault);
        server.Refuse = _ => null;
        await SeeAsync("a pass over shop/later");
        await host.StopAsync();
        await host.WaitForServicesAsync(new CancellationToken(canceled: true));
    }

    [Fact]
    public void Every_kind_with_a_CRD_is_hosted() =>
        Assert.Equal(ResourceKind.All.Count, OperatorLoops.AllKinds.Count);

    Task<ReconcileResult> IEntityController<V1Certificate>.ReconcileAsync(NamespacedName key, CancellationToken token)
    {
        _seen.Enqueue($"a pass over {key}");
        return Task.FromResult(default(ReconcileResult));
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<T>(T state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<T>(LogLevel level, EventId id, T state, Exception? error, Func<T, Exception?, string> format) =>
        _seen.Enqueue(format(state, error));

    public void Dispose() => _seen.Clear();

    static Task? List(HttpContext context)
    {
        var item = Path.GetFileName(context.Request.Path.Value) switch
        {
            "redisclusters" => Cluster,
            "certificates" => """{"metadata":{"name":"later","namespace":"shop"}}""",
            _ => null,
        };
        return item is null || context.Request.Query.ContainsKey("watch")
            ? null
            : context.Response.WriteAsync($$"""{"metadata":{"resourceVersion":"1"},"items":[{{item}}]}""");
    }

    HostedKind HostCertificates(KindServices services)
    {
        var informer = new Informer<V1Certificate>(services.Kubernetes, new(), services.Time, Random.Shared, this);
        var controller = new Controller<V1Certificate>(this, RedisClusterController.Options, services.Time, this);
        controller.Watch(informer);
        return new HostedKind("Certificate", [informer], controller.Queue, controller.RunAsync);
    }

    Task SeeAsync(params string[] words) =>
        Eventually.HoldsAsync(() => _seen.Any(line => words.All(line.Contains)), words[0]);
}
