using System.Text.Json.Nodes;

namespace Slotwise.Tools.Tests.CommandLine;

/// <summary><c>slotwise plan</c> for a new cluster that names other objects.</summary>
[Trait("Needs", "Linux")]
public sealed class MissingObjectTests
{
    const string Core = "/api/v1/namespaces/default";
    const string Cluster = """
        apiVersion: redis.slotwise.dev/v1beta1
        kind: RedisCluster
        metadata: {name: orders}
        spec:
          shards: 3
          image: redis:7.0
          auth: {enabled: true, passwordSecret: {name: login}}
          storage: {size: 1Gi, storageClassName: fast}
          backup: {store: {volume: {claimName: backups}}}

        """;

    [Fact]
    public async Task Missing_objects_are_named_and_leave_the_exit_code_alone()
    {
        await using var api = await StartAsync();

        var result = await PlanAsync(api, Cluster);

        Assert.Equal((2, ""), (result.ExitCode, result.Errors));
        Assert.Contains("spec.auth.passwordSecret: Secret login does not exist", result.Output);
        Assert.Contains("spec.storage.storageClassName: StorageClass fast does not exist", result.Output);
        Assert.Contains("claimName: PersistentVolumeClaim backups does not exist", result.Output);
    }

    [Theory]
    [InlineData("password", "")]
    [InlineData("other", "spec.auth.passwordSecret Secret/login password")]
    public async Task A_Secret_that_exists_must_have_the_key(string key, string missing)
    {
        await using var api = await StartAsync();
        api.Objects[$"{Core}/secrets/login"] = $$"""{"data": {"{{key}}": "b25l"} }""";
        api.Objects[$"{Core}/persistentvolumeclaims/backups"] = "{}";
        api.Objects["/apis/storage.k8s.io/v1/storageclasses/fast"] = "{}";

        Assert.Equal(missing, await ListMissingAsync(api, Cluster));
    }

    [Theory]
    [InlineData("default", "")]
    [InlineData("other", "spec.backup.store.volume.claimName PersistentVolumeClaim/backups")]
    public async Task Objects_in_the_file_count_as_applied(string namespaceOfClaim, string missing)
    {
        await using var api = await StartAsync();
        var others = $$"""
            ---
            {kind: Secret, metadata: {name: login}, stringData: {password: one} }
            ---
            {kind: StorageClass, metadata: {name: fast} }
            ---
            {kind: PersistentVolumeClaim, metadata: {name: backups, namespace: {{namespaceOfClaim}} } }
            """;

        Assert.Equal(missing, await ListMissingAsync(api, Cluster + others));
    }

    [Fact]
    public async Task An_object_that_the_user_may_not_read_is_not_called_missing()
    {
        await using var api = await StartAsync();
        api.Refuse = path => path.Contains("/secrets", StringComparison.Ordinal) ? (403, "Forbidden", "no") : null;

        var result = await PlanAsync(api, Cluster);

        Assert.Equal((2, ""), (result.ExitCode, result.Errors));
        Assert.Contains("it was not checked that they exist: Secret login.", result.Output);
        Assert.DoesNotContain("Secret login does not exist", result.Output);
        Assert.Contains("StorageClass fast does not exist", result.Output);
    }

    static async Task<string> ListMissingAsync(ApiServer api, string manifest)
    {
        var plan = JsonNode.Parse((await PlanAsync(api, manifest, "-o", "json")).Output)!;
        var missing = plan["missing"]!.AsArray().Select(one => $"{one!["field"]} {one["object"]} {one["key"]}".Trim());
        return string.Join(", ", missing);
    }

    static async Task<ApiServer> StartAsync()
    {
        var api = await ApiServer.StartAsync();
        api.Creations["/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters"] = sent =>
        {
            sent["metadata"]!["namespace"] = "default";
            return sent.ToJsonString();
        };
        return api;
    }

    static async Task<SlotwiseResult> PlanAsync(ApiServer api, string manifest, params string[] options)
    {
        var file = Path.Combine(Path.GetDirectoryName(api.Kubeconfig)!, "new.yaml");
        await File.WriteAllTextAsync(file, manifest);
        return await SlotwiseProcess.RunAsync(["plan", "-f", file, "--kubeconfig", api.Kubeconfig, .. options]);
    }
}
