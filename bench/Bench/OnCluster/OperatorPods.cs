using k8s;
using k8s.Models;

namespace Slotwise.Bench.OnCluster;

/// <summary>The operator that build/on-cluster.sh has installed.</summary>
static class OperatorPods
{
    const string Namespace = "slotwise-system";

    public static async Task<IList<V1Pod>> ListAsync(BenchNamespace home, CancellationToken stop) =>
        (await home.Api.CoreV1.ListNamespacedPodAsync(
            Namespace, labelSelector: "app.kubernetes.io/name=slotwise", cancellationToken: stop)).Items;

    public static async Task ScaleAsync(BenchNamespace home, int pods, CancellationToken stop)
    {
        var patch = new V1Patch($$$"""{"spec": {"replicas": {{{pods}}} }}""", V1Patch.PatchType.MergePatch);
        await home.Api.AppsV1.PatchNamespacedDeploymentAsync(patch, "slotwise", Namespace, cancellationToken: stop);
        await Waiting.UntilAsync(
            $"{pods} operators run",
            TimeSpan.FromMinutes(2),
            async () => (await ListAsync(home, stop)).Count(pod => pod.Status.Phase == "Running") == pods,
            stop);
    }
}
