using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Backups;

/// <summary>What users do about backups.</summary>
public abstract class BackupTest(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    internal const string Claim = "{volume: {claimName: backups}}";
    internal const string ToClaim = $"backup: {{store: {Claim}}}";

    internal static Task CreateClaimAsync(
        TestCluster cluster, string size = "1Gi", string kind = "standard", string name = "backups") =>
        cluster.Kubernetes.ApplyAsync($$"""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: {{name}}, namespace: {{cluster.Namespace}} }
            spec:
              storageClassName: {{kind}}
              accessModes: [ReadWriteOnce]
              resources: {requests: {storage: {{size}} } }
            """);

    /// <summary>Applies a RedisBackup, and waits until its condition Ready has this reason.</summary>
    internal static async Task<JsonNode> BackUpAsync(
        TestCluster cluster, string name, string reason = "Completed", string words = "")
    {
        await cluster.Kubernetes.ApplyAsync($$"""
            apiVersion: redis.slotwise.dev/v1beta1
            kind: RedisBackup
            metadata: {name: {{name}}, namespace: {{cluster.Namespace}} }
            spec: {cluster: {{cluster.Name}} }
            """);
        var path = $"/apis/redis.slotwise.dev/v1beta1/namespaces/{cluster.Namespace}/redisbackups/{name}";
        JsonNode status = null!;
        await EventuallyAsync($"backup {name} is {reason}", async () =>
        {
            status = (await cluster.Kubernetes.ReadAsync(path))["status"]!;
            var ready = status["conditions"]?[0];
            var isThere = $"{ready?["reason"]}" == reason && $"{ready?["message"]}".Contains(words);
            Assert.True(isThere || $"{status["state"]}" != "Failed", $"{ready?["message"]}");
            return isThere ? null : status.ToJsonString();
        });
        return status;
    }

    private protected async Task<string> SlotwiseAsync(params string[] arguments)
    {
        var result = await Kubernetes.SlotwiseAsync(arguments);
        Assert.True(result.ExitCode == 0, $"{result}");
        return result.Output;
    }
}
