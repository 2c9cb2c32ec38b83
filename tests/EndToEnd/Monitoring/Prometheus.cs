using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;

namespace Slotwise.EndToEnd.Monitoring;

/// <summary>A Prometheus with the configuration and the rules that we deliver. It only scrapes more often.</summary>
/// <remarks>Debian builds it without Kubernetes' service discovery. So it reads the same targets, with the same labels, from a file.</remarks>
sealed class Prometheus : IDisposable
{
    public const int IntervalSeconds = 5;

    readonly string _folder;
    readonly HttpClient _http;
    readonly RunningProgram _program;

    Prometheus(string folder, int port)
    {
        _folder = folder;
        _http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        _program = RunningProgram.Start(
            "/usr/bin/env",
            new Dictionary<string, string>(),
            ["prometheus", $"--config.file={folder}/prometheus.yaml", $"--storage.tsdb.path={folder}/data", $"--web.listen-address=127.0.0.1:{port}"]);
    }

    public static async Task<Prometheus> StartAsync(string folder, int port, string token)
    {
        var config = KubernetesYaml.Read(Repository.Read("config/prometheus/prometheus.yaml"))!;
        config["global"] = new JsonObject { ["evaluation_interval"] = $"{IntervalSeconds}s" };
        config["scrape_configs"]![0]!["authorization"]!["credentials_file"] = "token";
        foreach (var job in config["scrape_configs"]!.AsArray().OfType<JsonObject>())
        {
            job["scrape_interval"] = $"{IntervalSeconds}s";
            job.Remove("kubernetes_sd_configs");
            job["file_sd_configs"] = KubernetesYaml.Read("[{files: [targets.json]}]");
        }

        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync($"{folder}/prometheus.yaml", KubernetesYaml.Write(config));
        await File.WriteAllTextAsync($"{folder}/rules.yaml", Repository.Read("charts/slotwise/monitoring/rules.yaml"));
        await File.WriteAllTextAsync($"{folder}/token", token);
        var prometheus = new Prometheus(folder, port);
        try
        {
            await Eventually.SeenAsync("Prometheus is ready", TimeSpan.FromSeconds(120), prometheus.WhyNotReadyAsync);
            return prometheus;
        }
        catch
        {
            prometheus.Dispose();
            throw;
        }
    }

    /// <summary>Makes every port of these pods a target, as the role <c>pod</c> of Kubernetes' service discovery does.</summary>
    public async Task DiscoverAsync(IEnumerable<JsonNode> pods)
    {
        var targets =
            from pod in pods
            where pod["status"]?["podIP"] is not null
            from container in pod["spec"]!["containers"]!.AsArray()
            from port in container!["ports"]?.AsArray() ?? []
            select new JsonObject
            {
                ["targets"] = new JsonArray($"{pod["status"]!["podIP"]}:{port!["containerPort"]}"),
                ["labels"] = new JsonObject(pod["metadata"]!["labels"]!.AsObject()
                    .Select(label => KeyValuePair.Create($"__meta_kubernetes_pod_label_{Regex.Replace(label.Key, @"\W", "_")}", label.Value?.DeepClone())))
                {
                    ["__meta_kubernetes_namespace"] = (string?)pod["metadata"]!["namespace"],
                    ["__meta_kubernetes_pod_name"] = (string?)pod["metadata"]!["name"],
                    ["__meta_kubernetes_pod_container_name"] = (string?)container["name"],
                    ["__meta_kubernetes_pod_container_port_name"] = (string?)port["name"],
                },
            };
        await File.WriteAllTextAsync($"{_folder}/targets.new", new JsonArray([.. targets]).ToJsonString());
        File.Move($"{_folder}/targets.new", $"{_folder}/targets.json", overwrite: true);
    }

    /// <summary>The present values, or those since a time.</summary>
    public async Task<IReadOnlyList<Series>> QueryAsync(string query, long? since = null)
    {
        var range = since is null ? "query?" : $"query_range?start={since}&end={DateTimeOffset.UtcNow.ToUnixTimeSeconds()}&step={IntervalSeconds}&";
        return
        [
            .. from series in (await ReadAsync($"{range}query={Uri.EscapeDataString(query)}"))["result"]!.AsArray()
               let samples = series["values"]?.AsArray().AsEnumerable() ?? [series["value"]]
               select new Series(
                   series["metric"]!.AsObject().ToDictionary(label => label.Key, label => (string)label.Value!),
                   [.. samples.Select(ReadSample).Where(sample => double.IsFinite(sample.Value))]),
        ];
    }

    /// <summary>An alert that is pending or firing; null if there is none of that name.</summary>
    public async Task<JsonNode?> FindAlertAsync(string name) =>
        (await ReadAsync("alerts"))["alerts"]!.AsArray().SingleOrDefault(alert => (string?)alert!["labels"]!["alertname"] == name);

    /// <summary>Every target with its health and last error.</summary>
    public async Task<string> DescribeTargetsAsync() => string.Join("; ", (await ReadAsync("targets?state=active"))["activeTargets"]!.AsArray()
        .Select(target => $"{target!["labels"]!["pod"]} is {target["health"]} {target["lastError"]}"));

    public void Dispose()
    {
        _program.Dispose();
        _http.Dispose();
    }

    static (double Time, double Value) ReadSample(JsonNode? sample) =>
        ((double)sample![0]!, double.TryParse((string)sample[1]!, CultureInfo.InvariantCulture, out var value) ? value : double.NaN);

    async Task<string?> WhyNotReadyAsync()
    {
        Assert.False(_program.HasEnded, $"`make setup` installs Prometheus, if that is what is missing\n{_program.Tail}");
        try
        {
            return (await _http.GetStringAsync(new Uri("/-/ready", UriKind.Relative))).Contains("Ready", StringComparison.Ordinal) ? null : _program.Tail;
        }
        catch (HttpRequestException error)
        {
            return error.Message;
        }
    }

    async Task<JsonNode> ReadAsync(string path)
    {
        using var response = await _http.GetAsync(new Uri($"/api/v1/{path}", UriKind.Relative));
        var answer = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{Uri.UnescapeDataString(path)}: {answer}");
        return JsonNode.Parse(answer)!["data"]!;
    }
}

/// <summary>A time series, without the samples that are no numbers. Times are Unix seconds.</summary>
sealed record Series(IReadOnlyDictionary<string, string> Labels, IReadOnlyList<(double Time, double Value)> Samples);
