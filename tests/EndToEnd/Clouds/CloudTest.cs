using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Clouds;

/// <summary>Reads where a cluster's pods and volumes are.</summary>
public abstract class CloudTest(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    private protected static async Task<string[]> ListAsync(TestCluster cluster, string kinds, string fields) =>
        (await cluster.Kubernetes.KubectlAsync(
            "get", kinds, "-n", cluster.Namespace, "-o", $"jsonpath={{range .items[*]}}{fields}{{\"\\n\"}}{{end}}"))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private protected static async Task<string> FindMasterAsync(TestCluster cluster) =>
        $"{(await cluster.GetAsync())["status"]!["shards"]![0]!["master"]}";

    private protected static Task<string[]> ListVolumesAsync(TestCluster cluster) =>
        ListAsync(cluster, "pvc", "{.spec.volumeName}");

    private protected static async Task<string> ReplaceAsync(TestCluster cluster, string pod)
    {
        var result = await cluster.Kubernetes.SlotwiseAsync(
            Patience, "replace", cluster.Name, pod, "-n", cluster.Namespace);
        Assert.True(result.ExitCode == 0, $"{result}");
        return result.Output;
    }

    private protected static Task SettleAsync(TestCluster cluster) => EventuallyAsync("the cluster settles", async () =>
    {
        var all = await cluster.ConditionsAsync();
        return Is("Ready", "True") && Is("Reconciling", "False") && Is("Stalled", "False")
            ? null
            : string.Join("; ", all.Values);

        bool Is(string type, string status) => all.GetValueOrDefault(type)?.Status == status;
    });
}
