using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Slotwise.Data.Stores;
using Slotwise.Testing;

namespace Slotwise.Bench.Backups;

/// <summary>Takes uploads as S3 and Azure do, on loopback, and drops them. So it costs little processor time.</summary>
sealed class DistantStore : IAsyncDisposable
{
    readonly string _url = $"http://127.0.0.1:{FreePort.Find()}";
    readonly WebApplication _server;

    public DistantStore()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls(_url);
        _server = builder.Build();
        _server.Run(AnswerAsync);
    }

    /// <summary>Of every answer, also of the "100 Continue" for which S3's library waits before a part.</summary>
    public TimeSpan Latency { get; set; }

    public Task StartAsync(CancellationToken token) => _server.StartAsync(token);

    public IStore Open(string scheme)
    {
        var variables = new Dictionary<string, string>
        {
            ["AWS_ENDPOINT_URL"] = _url,
            ["AWS_ACCESS_KEY_ID"] = "bench",
            ["AWS_SECRET_ACCESS_KEY"] = "bench",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["AZURE_STORAGE_CONNECTION_STRING"] = $"AccountName=bench;AccountKey=YmVuY2g=;BlobEndpoint={_url}/bench",
        };
        return new StoreAddress($"{scheme}://backups/orders") { Environment = variables.GetValueOrDefault }.Open();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    async Task AnswerAsync(HttpContext context)
    {
        var request = context.Request;
        await Task.Delay(request.Headers.Expect.Count > 0 ? Latency : TimeSpan.Zero);
        await request.BodyReader.CopyToAsync(Stream.Null);
        await Task.Delay(Latency);
        context.Response.StatusCode = request.Query.ContainsKey("comp") ? 201 : 200;
        context.Response.Headers.ETag = "\"a\"";
        if (request.Method == "POST")
        {
            await context.Response.WriteAsync("<Result><UploadId>1</UploadId></Result>");
        }
    }
}
