using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Slotwise.LocalKubernetes.Clusters;

namespace Slotwise.LocalKubernetes.Api;

/// <summary>Begins and ends trouble with the API server of a cluster, by the proxy that stands before it meanwhile.</summary>
sealed class ApiTrouble(LocalCluster cluster) : IDisposable
{
    static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(60);

    readonly HttpClient _proxy = new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, cancellationToken) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(ApiProxy.SocketOf(cluster.StateDirectory)), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    { BaseAddress = new Uri("http://proxy/") };

    /// <returns>The trouble as it goes on, as JSON.</returns>
    /// <exception cref="CommandException">The proxy did not start.</exception>
    public async Task<string> BeginAsync(ApiFault fault, CancellationToken cancellationToken)
    {
        var start = Stopwatch.StartNew();
        var isStarted = false;
        while (start.Elapsed < StartsWithin)
        {
            try
            {
                using var response = await _proxy.PostAsJsonAsync("", fault, cancellationToken);
                if (response.StatusCode != HttpStatusCode.Gone)
                {
                    return await response.Content.ReadAsStringAsync(cancellationToken);
                }
            }
            catch (HttpRequestException) when (!isStarted)
            {
                StartProxy();
                isStarted = true;
            }
            catch (HttpRequestException)
            {
                // It is starting.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
        }

        throw new CommandException($"waited {StartsWithin.TotalSeconds} s for the proxy before the API server; {Log} says why it does not start");
    }

    public Task<string> ListAsync(CancellationToken cancellationToken) => AskAsync(HttpMethod.Get, "", """{"items":[]}""", cancellationToken);

    /// <param name="id">Null: all.</param>
    public Task<string> EndAsync(string? id, CancellationToken cancellationToken) => AskAsync(HttpMethod.Delete, id ?? "", """{"ended":0}""", cancellationToken);

    public void Dispose() => _proxy.Dispose();

    string Log => Path.Combine(cluster.StateDirectory, "log/api-proxy.log");

    async Task<string> AskAsync(HttpMethod method, string path, string withoutProxy, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await _proxy.SendAsync(new HttpRequestMessage(method, path), cancellationToken);
            return await response.Content.ReadAsStringAsync(cancellationToken);
        }
        catch (HttpRequestException)
        {
            return withoutProxy;
        }
    }

    void StartProxy()
    {
        string[] place = ["--target", $"{cluster.FirstProcess}", "--net", "--mount", "--pid"];
        string[] group = ["setpriv", "--regid", $"{ApiProxy.Group}", "--clear-groups"];
        string[] program = [Environment.ProcessPath!, "api", ApiCommands.Serve, cluster.StateDirectory, cluster.ControlPlane];
        using var process = Process.Start("nsenter", [.. place, "setsid", "--fork", "sh", "-c", "exec \"$@\" > \"$0\" 2>&1 < /dev/null", Log, .. group, .. program]);
        process.WaitForExit();
    }
}
