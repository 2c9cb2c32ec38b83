using System.Net;
using System.Net.Sockets;
using Slotwise.Operator.Tests.Telemetry;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.CommandLine;

/// <summary>One web server serves the probes and the metrics, each on its own port.</summary>
[Trait("Needs", "Linux")]
public sealed class PortTests
{
    static readonly HttpClient Http = new();

    readonly int _health = FreePort.Find();
    readonly int _metrics = FreePort.Find();

    [Fact]
    public async Task Each_path_answers_only_on_its_own_port_whatever_the_Host_header_says()
    {
        await using var api = await ApiServer.StartAsync();
        using var process = await StartAsync(api, authenticates: false);

        Assert.Equal("200 ok\n", await GetAsync(_health, "/healthz", hostPort: _metrics));
        Assert.Equal("200 ok\n", await GetAsync(_health, "/readyz", hostPort: _metrics));
        Assert.Equal("404 there is /healthz and /readyz\n", await GetAsync(_health, "/metrics", hostPort: _metrics));
        Assert.Equal("404 there is /metrics\n", await GetAsync(_metrics, "/healthz", hostPort: _health));
        Assert.Equal("404 there is /metrics\n", await GetAsync(_metrics, "/readyz", hostPort: _health));
        Assert.Contains("slotwise_build_info", await GetAsync(_metrics, "/metrics", hostPort: _health));
    }

    [Fact]
    public async Task A_failing_probe_gives_the_reason()
    {
        await using var api = await ApiServer.StartAsync();
        api.KnowsRedisCluster = false;
        using var process = SlotwiseProcess.Start("run", "--kubeconfig", api.Kubeconfig, "--health-port", $"{_health}");
        await Eventually.HoldsAsync(() => api.ClusterLists >= 2, "it asks again for the kind");

        Assert.StartsWith("503 RedisCluster is not known to the API server", await GetAsync(_health, "/readyz"));
    }

    [Fact]
    public async Task A_full_metrics_port_refuses_connections_while_the_probes_still_answer()
    {
        await using var api = await ApiServer.StartAsync();
        using var process = await StartAsync(api, authenticates: true);
        var clients = Enumerable.Range(0, 110).Select(_ => new TcpClient("127.0.0.1", _metrics)).ToList();

        await Eventually.HoldsAsync(() => clients.Count(IsClosed) == 10, "the connections above 100 are closed");
        Assert.Null((await Scrape.OfAsync("https", _metrics)).Code);
        Assert.Equal("200 ok\n", await GetAsync(_health, "/healthz"));

        clients.ForEach(client => client.Dispose());
        await Eventually.HoldsAsync(
            async () => (await Scrape.OfAsync("https", _metrics)).Code == HttpStatusCode.Unauthorized,
            "the port answers again");

        static bool IsClosed(TcpClient client) => client.Client.Poll(0, SelectMode.SelectRead);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_metrics_port_that_is_taken_is_named(bool isHealthPort)
    {
        await using var api = await ApiServer.StartAsync();
        using var listener = new TcpListener(IPAddress.Any, 0);
        listener.Start();
        var port = isHealthPort ? _health : ((IPEndPoint)listener.LocalEndpoint).Port;

        var result = await SlotwiseProcess.RunAsync(
            "run", "--kubeconfig", api.Kubeconfig, "--health-port", $"{_health}", "--metrics-port", $"{port}");

        var line = $"slotwise: port {port} is taken; give another one with --metrics-port, or 0 for none\n";
        Assert.Equal(new SlotwiseResult(1, "", line), result);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Settings_of_ASP_NET_Core_open_no_port_and_no_file_is_watched(bool hasHealthPort)
    {
        await using var api = await ApiServer.StartAsync();
        var folder = Path.GetDirectoryName(api.Kubeconfig)!;
        await File.WriteAllTextAsync(Path.Combine(folder, "appsettings.json"), "reading this file fails");
        var environment = new Dictionary<string, string>();
        foreach (var prefix in (string[])["ASPNETCORE_", "DOTNET_", ""])
        {
            environment[prefix + "URLS"] = $"http://127.0.0.1:{_metrics}";
            environment[prefix + "HTTP_PORTS"] = $"{_metrics}";
            environment[prefix + "PREFERHOSTINGURLS"] = "true";
            environment[prefix + "CONTENTROOT"] = folder;
        }

        using var process = SlotwiseProcess.Start(
            environment, "run", "--kubeconfig", api.Kubeconfig, "--health-port", hasHealthPort ? $"{_health}" : "0");
        await Eventually.HoldsAsync(() => api.ClusterLists >= 2, "the informers run");

        var files = Directory.GetFiles($"/proc/{process.Id}/fd").Select(fd => new FileInfo(fd).LinkTarget).ToList();
        Assert.Equal(hasHealthPort ? [_health] : [], ListeningPorts(files));
        Assert.DoesNotContain("anon_inode:inotify", files);
    }

    /// <summary>Finds the listening TCP sockets among the open files of a process.</summary>
    static IEnumerable<int> ListeningPorts(List<string?> files) =>
        from table in (string[])["/proc/net/tcp", "/proc/net/tcp6"]
        where File.Exists(table)
        from line in File.ReadLines(table)
        let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where columns[3] == "0A" && files.Contains($"socket:[{columns[9]}]")
        select Convert.ToInt32(columns[1].Split(':')[1], 16);

    static async Task<string> GetAsync(int port, string path, int? hostPort = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{port}{path}");
        request.Headers.Host = $"127.0.0.1:{hostPort ?? port}";
        try
        {
            using var response = await Http.SendAsync(request);
            return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
        }
        catch (HttpRequestException error)
        {
            return error.Message;
        }
    }

    async Task<SlotwiseProcess> StartAsync(ApiServer api, bool authenticates)
    {
        var process = SlotwiseProcess.Start(
            "run", "--kubeconfig", api.Kubeconfig, "--health-port", $"{_health}", "--metrics-port", $"{_metrics}",
            "--metrics-authentication", authenticates ? "true" : "false");
        await Eventually.HoldsAsync(async () => await GetAsync(_health, "/readyz") == "200 ok\n", "it is ready");
        return process;
    }
}
