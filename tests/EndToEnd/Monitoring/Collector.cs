using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Slotwise.EndToEnd.Monitoring;

/// <summary>Takes OTLP by gRPC on this machine. Protobuf keeps names and attributes as plain text, which is all that tests look for.</summary>
sealed class Collector : IAsyncDisposable
{
    readonly ConcurrentQueue<(string Path, string Text)> _requests = [];
    readonly WebApplication _app;

    Collector(WebApplication app) => _app = app;

    public string Endpoint => _app.Urls.Single();

    public string Metrics => Received("/opentelemetry.proto.collector.metrics.v1.MetricsService/Export");

    public string Traces => Received("/opentelemetry.proto.collector.trace.v1.TraceService/Export");

    public static async Task<Collector> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        var collector = new Collector(builder.Build());
        collector._app.Run(collector.TakeAsync);
        await collector._app.StartAsync();
        return collector;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    string Received(string path) => string.Concat(_requests.Where(request => request.Path == path).Select(request => request.Text));

    async Task TakeAsync(HttpContext context)
    {
        using var body = new StreamReader(context.Request.Body, Encoding.Latin1);
        _requests.Enqueue((context.Request.Path, await body.ReadToEndAsync()));
        context.Response.ContentType = "application/grpc";
        context.Response.Headers["grpc-status"] = "0";
    }
}
