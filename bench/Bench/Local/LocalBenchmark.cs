using System.Diagnostics;
using System.Globalization;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Bench.Local;

/// <summary>How long <c>localkube up</c> takes until its host is Ready, and then fifty small pods of one StatefulSet.</summary>
static class LocalBenchmark
{
    const int Pods = 50;

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        var directory = Directory.CreateTempSubdirectory("slotwise-bench-local-").FullName;
        var kubeconfig = Path.Combine(directory, "kubeconfig");
        var start = Stopwatch.GetTimestamp();
        using var localkube = Process.Start(new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "localkube"), ["up", "--port", "0", "--kubeconfig", kubeconfig, "--state", Path.Combine(directory, "state")])
        {
            RedirectStandardOutput = true,
        })!;
        try
        {
            while (await localkube.StandardOutput.ReadLineAsync(cancellationToken) is { } line && !line.Contains("Ctrl-C", StringComparison.Ordinal))
            {
                // until it is up
            }

            Report.Alone("localkube up until its host is Ready", Stopwatch.GetElapsedTime(start).TotalSeconds, "s");
            using var client = new KubernetesApi(KubernetesConfiguration.Load(kubeconfig, null, TimeProvider.System), TimeProvider.System);
            start = Stopwatch.GetTimestamp();
            await client.CreateAsync(Set(), cancellationToken);
            while (await CountReadyAsync(client, cancellationToken) < Pods)
            {
                await Task.Delay(100, cancellationToken);
            }

            Report.Alone(string.Create(CultureInfo.InvariantCulture, $"{Pods} pods Ready"), Stopwatch.GetElapsedTime(start).TotalSeconds, "s");
        }
        finally
        {
            using var terminate = Process.Start("kill", [localkube.Id.ToString(CultureInfo.InvariantCulture)]);
            await localkube.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(directory, recursive: true);
        }
    }

    static async Task<int> CountReadyAsync(KubernetesApi client, CancellationToken cancellationToken) =>
        (await client.GetAsync<V1StatefulSet>("default", "many", cancellationToken)).Status?.ReadyReplicas ?? 0;

    static V1StatefulSet Set()
    {
        var labels = new Dictionary<string, string> { ["app"] = "many" };
        return new V1StatefulSet
        {
            Metadata = new V1ObjectMeta { Name = "many", NamespaceProperty = "default" },
            Spec = new V1StatefulSetSpec
            {
                Replicas = Pods,
                ServiceName = "many",
                PodManagementPolicy = "Parallel",
                Selector = new V1LabelSelector { MatchLabels = labels },
                Template = new V1PodTemplateSpec
                {
                    Metadata = new V1ObjectMeta { Labels = labels },
                    Spec = new V1PodSpec { TerminationGracePeriodSeconds = 1, Containers = [new V1Container { Name = "main", Image = "redis:7.0", Command = ["sleep", "infinity"] }] },
                },
            },
        };
    }
}
