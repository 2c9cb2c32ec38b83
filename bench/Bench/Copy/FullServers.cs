using k8s;
using k8s.Models;
using Slotwise.Bench.OnCluster;
using Slotwise.EndToEnd.Busy;

namespace Slotwise.Bench.Copy;

/// <summary>The servers of the benchmarks of a full shard.</summary>
static class FullServers
{
    public const string Image = "redis:8.8";

    /// <summary>Starts a server without dumps, whose forks would disturb the measurement.</summary>
    public static async Task<V1Pod> StartPlainAsync(
        BenchNamespace home, ClusterPods pods, string name, long maxMemory, string[] options, CancellationToken token)
    {
        var manifest = $$"""
            metadata: {name: {{name}}, labels: {app: plain} }
            spec:
              terminationGracePeriodSeconds: 1
              containers:
              - name: redis
                image: {{Image}}
                command: [redis-server, --protected-mode, "no", --dir, /data, --save, "",
                  --maxmemory, "{{maxMemory}}", --maxmemory-policy, allkeys-lru
                  {{string.Concat(options.Select(word => $", '{word}'"))}}]
                readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 1}
                volumeMounts: [{name: data, mountPath: /data}]
              volumes: [{name: data, emptyDir: {} }]
            """;
        var pod = KubernetesYaml.Deserialize<V1Pod>(manifest);
        await home.Api.CoreV1.CreateNamespacedPodAsync(pod, BenchNamespace.Name, cancellationToken: token);
        await Waiting.UntilAsync($"the pod {name} is ready", TimeSpan.FromMinutes(2), IsReadyAsync, token);
        return pod;

        async Task<bool> IsReadyAsync()
        {
            pod = (await pods.ListAsync(token)).Single(found => found.Metadata.Name == name);
            return ClusterPods.AreReady([pod], 1, []);
        }
    }

    public static async Task<BusyWriter> FillAsync(V1Pod master, long maxMemory, bool isText = false)
    {
        var writer = new BusyWriter(master.Status.PodIP, (int)(maxMemory / BusyWriter.BytesPerKey), isText);
        return (await writer.FillAsync()).Errors is [var first, ..]
            ? throw new InvalidOperationException($"{master.Metadata.Name} refuses the keys: {first}")
            : writer;
    }
}
