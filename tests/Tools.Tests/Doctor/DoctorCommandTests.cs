using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Slotwise.Tools.Tests.Doctor;

/// <summary>The command against an API server with fixed answers. tests/EndToEnd/DoctorTests.cs has real servers.</summary>
[Trait("Needs", "Linux")]
public sealed class DoctorCommandTests : IDisposable
{
    const string Core = "/api/v1/namespaces/default";
    const string Resource = "/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters/orders";
    const string Labels = """ "labels": {"slotwise.dev/cluster": "orders", "slotwise.dev/shard": "0"} """;

    /// <summary>Whatever must stay out of a bundle has this in it.</summary>
    const string Marker = "PRIVATE";

    const string Cluster = """
        {"apiVersion": "redis.slotwise.dev/v1beta1", "kind": "RedisCluster",
         "metadata": {"name": "orders", "namespace": "default", "uid": "1", "generation": 1,
                      "annotations": {"kubectl.kubernetes.io/last-applied-configuration": "{\"a\": \"PRIVATE applied\"}", "vault/token": "PRIVATE annotation"}},
         "spec": {"shards": 1, "replicasPerShard": 0, "image": "redis:7.0",
                  "auth": {"enabled": true, "passwordSecret": {"name": "clients", "key": "password"}},
                  "users": [{"name": "app", "rules": "+@all >PRIVATE-rule", "passwordSecrets": [{"name": "clients", "key": "password"}]}],
                  "follow": {"address": "rediss://default:PRIVATE-url@old"},
                  "config": {"maxmemory-policy": "allkeys-lru", "masterauth": "PRIVATE-auth", "module.endpoint": "https://a:PRIVATE@b", "module.password": 48151623},
                  "podTemplate": {"spec": {"containers": [{"name": "side", "image": "side", "args": ["--token=PRIVATE-argument"], "env": [{"name": "TOKEN", "value": "PRIVATE-variable"}]}]}}},
         "status": {"conditions": [{"type": "Stalled", "status": "True", "reason": "BadConfig", "message": "it refused https://a:PRIVATE@b"}]}}
        """;

    readonly string _directory = Directory.CreateTempSubdirectory("slotwise-doctor-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_cluster_that_does_not_exist_is_one_line()
    {
        await using var api = await ApiServer.StartAsync();

        AssertOneLine("orders", await SlotwiseProcess.RunAsync("doctor", "orders", "--kubeconfig", api.Kubeconfig));
    }

    [Fact]
    public async Task JSON_has_the_findings_of_the_text_and_nothing_else_is_printed()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Resource] = Cluster;
        string[] line = ["doctor", "orders", "--kubeconfig", api.Kubeconfig];

        var text = await SlotwiseProcess.RunAsync(line);
        var json = await SlotwiseProcess.RunAsync([.. line, "-o", "json", "--bundle", $"{_directory}/report.tar.gz"]);

        var report = JsonNode.Parse(json.Output)!;
        var findings = report["findings"]!.AsArray();
        Assert.Equal((text.ExitCode, "default/orders"), (json.ExitCode, $"{report["namespace"]}/{report["name"]}"));
        Assert.Equal(text.Output.Split("Remedy: ").Length - 1, findings.Count);
        Assert.Contains(findings, finding => $"{finding!["severity"]} {finding["check"]}" == "warning operator");
        Assert.All(findings, finding => Assert.Contains($"Remedy: {finding!["remedy"]}\n", text.Output));
        Assert.Contains($"{report["error"]}", text.Errors);
    }

    [Fact]
    public async Task No_right_to_read_pods_is_one_line()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Resource] = Cluster;
        api.Refuse = path => path == $"{Core}/pods" ? (403, "Forbidden", "pods is forbidden") : null;

        AssertOneLine("you may not list pods in namespace default", await SlotwiseProcess.RunAsync("doctor", "orders", "--kubeconfig", api.Kubeconfig));
    }

    [Fact]
    public async Task An_API_server_that_hangs_is_one_line()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var kubeconfig = Path.Combine(_directory, "kubeconfig");
        await File.WriteAllTextAsync(kubeconfig, ApiServer.KubeconfigFor($"http://{silent.LocalEndpoint}"), TestContext.Current.CancellationToken);

        AssertOneLine("does not answer", await SlotwiseProcess.RunAsync("doctor", "orders", "--kubeconfig", kubeconfig));
    }

    [Theory]
    [InlineData("missing/report.tar.gz", "its directory does not exist")]
    [InlineData(".", "it is a directory")]
    public async Task A_bundle_that_cannot_be_written_is_one_line(string file, string problem)
    {
        await using var api = await ApiServer.StartAsync();

        AssertOneLine(problem, await SlotwiseProcess.RunAsync("doctor", "orders", "--kubeconfig", api.Kubeconfig, "--bundle", Path.Combine(_directory, file)));
    }

    [Fact]
    public async Task Without_an_operator_it_fails_and_still_packs_a_bundle_without_secrets()
    {
        await using var api = await ApiServer.StartAsync();
        const string Password = "PRIVATE: \"it's\"";
        var hash = new string('a', 64);
        api.Objects[Resource] = Cluster;
        api.Objects[$"{Core}/secrets/clients"] = $$"""{"metadata": {"name": "clients", "namespace": "default"}, "data": {"password": "{{Convert.ToBase64String(Encoding.UTF8.GetBytes(Password))}}"} }""";
        api.Objects[$"{Core}/configmaps"] = List($$"""
            {"metadata": {"name": "orders-config", "namespace": "default", {{Labels}}, "annotations": {"slotwise.dev/directives": "{\"defaults\": {\"x\": \"PRIVATE earlier\"} }"} },
             "data": {"redis.conf": "appendonly yes\nsyslog-ident PRIVATE-earlier\n", "extra": "PRIVATE file"} }
            """);
        api.Objects[$"{Core}/pods"] = List($$"""
            {"metadata": {"name": "orders-0-0", "namespace": "default", "uid": "2", {{Labels}} },
             "spec": {"containers": [{"name": "redis", "env": [{"name": "INJECTED", "value": "PRIVATE-injected"}]}]},
             "status": {"containerStatuses": [{"name": "redis", "restartCount": 1, "state": {"waiting": {"reason": "CrashLoopBackOff"} },
                                               "lastState": {"terminated": {"exitCode": 1, "message": "1:M 1 Jan # key 'PRIVATE:key' found in DB"} } }]} }
            """);
        api.Objects[$"{Core}/pods/orders-0-0/log"] = $"1:M 1 Jan * Ready\n1:M 1 Jan # user #{hash} with PRIVATE-variable\n>>> 'masterauth PRIVATE'\n";
        api.Objects["/apis/events.k8s.io/v1/namespaces/default/events"] = List(
            """{"metadata": {"name": "a"}, "reason": "Quoted", "regarding": {"kind": "Pod", "name": "orders-0-0"}, "note": "with PRIVATE: \"it's\""}""",
            """{"metadata": {"name": "b"}, "reason": "Other", "regarding": {"kind": "Pod", "name": "orders-eu-0-0"}, "note": "PRIVATE to another cluster"}""");
        api.Objects["/api/v1/pods"] = List("""
            {"metadata": {"name": "slotwise-1", "namespace": "system"}, "spec": {"containers": [{"name": "operator", "image": "slotwise:7"}]},
             "status": {"containerStatuses": [{"name": "operator", "restartCount": 0}]} }
            """);
        api.Objects["/api/v1/namespaces/system/pods/slotwise-1/log"] = "06:00:00.000 warning default/orders: ours\n06:00:00.000 warning bank/orders: PRIVATE\n";
        api.Refuse = path => path == "/version" ? (403, "Forbidden", "not for you") : null;
        var bundle = Path.Combine(_directory, "report.tar.gz");

        var result = await SlotwiseProcess.RunAsync("doctor", "orders", "--kubeconfig", api.Kubeconfig, "--bundle", bundle);

        AssertOneLine("no operator manages orders", result);
        Assert.Contains("CRITICAL coverage: ", result.Output);
        var files = PackedBundle.Unpack(bundle);
        Assert.All(files, file => Assert.DoesNotContain(Marker, file.Value));
        Assert.All(files, file => Assert.DoesNotContain("48151623", file.Value));
        Assert.All(files, file => Assert.DoesNotContain(hash, file.Value));
        Assert.Contains("maxmemory-policy: allkeys-lru", files["rediscluster.yaml"]);
        Assert.Contains("appendonly yes", files["objects/configmaps.yaml"]);
        Assert.Contains("name: INJECTED", files["objects/pods.yaml"]);
        Assert.Equal("clients has the keys password\n", files["objects/secrets.txt"]);
        Assert.Contains("Quoted Pod/orders-0-0: with (hidden)", files["events.txt"]);
        Assert.Contains("* Ready", files["servers/orders-0-0/log-previous.txt"]);
        Assert.Contains("default/orders: ours", files["operator/system/slotwise-1/log.txt"]);
        Assert.Contains("operator slotwise-1: slotwise:7", files["versions.txt"]);
        Assert.Contains("the version of Kubernetes: the API server does not allow it", files["missing.txt"]);
    }

    [Theory]
    [InlineData("b", "--namespace=bank", "replicas: 2")]
    [InlineData("a", "--leader-elect", "on a second node")]
    [InlineData("b", "--namespace=default", null)]
    public async Task An_operator_on_one_node_gets_a_note(string secondHost, string secondOption, string? remedy)
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Resource] = Cluster.Replace("\"status\": {", "\"status\": {\"observedGeneration\": 1, ");
        api.Refuse = path => path == "/api/v1/pods" ? (403, "Forbidden", "not for you") : null;
        api.Objects["/api/v1/namespaces/slotwise-system/pods"] =
            List(Pod("a", "--leader-elect"), Pod(secondHost, secondOption));

        var result = await SlotwiseProcess.RunAsync("doctor", "orders", "--kubeconfig", api.Kubeconfig);

        Assert.Equal("", result.Errors);
        Assert.Equal(remedy is not null, result.Output.Contains("NOTE     operator: the operator runs only on node a"));
        Assert.Contains(remedy ?? "", result.Output);

        static string Pod(string host, string option) => $$"""
            {"metadata": {"name": "slotwise"}, "status": {"phase": "Running"},
             "spec": {"nodeName": "{{host}}", "containers": [{"name": "slotwise", "args": ["run", "{{option}}"]}]} }
            """;
    }

    static string List(params string[] items) => $$"""{"metadata": {"resourceVersion": "1"}, "items": [{{string.Join(',', items)}}]}""";

    static void AssertOneLine(string words, SlotwiseResult result)
    {
        Assert.Contains(words, Assert.Single(result.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
        Assert.Equal(1, result.ExitCode);
    }
}
