using System.Text.Json;
using Slotwise.Kubernetes.Client;
using Slotwise.Tools.Backups;

namespace Slotwise.Tools.Following;

/// <summary>
/// Runs a temporary pod that examines the source of <c>spec.follow</c>. The CLI itself can seldom reach that Redis, and
/// this way the user needs no access to its Secrets.
/// </summary>
static class SourcePod
{
    public static async Task<PodAnswer> RunAsync(
        KubernetesApi api, RedisCluster cluster, string image, string[] arguments, CancellationToken token)
    {
        var (ns, name) = NamespacedName.Of(cluster);
        var task = new FollowTask(ns, name, Run: "", cluster.Spec.Follow!);
        var template = FollowerObjects.BuildPod(cluster, task, image, $"redis-{arguments[0]}", arguments);
        await using var pod = new HelperPod(api, new(ns, name), role: arguments[0]);
        var manifest = new V1Pod
        {
            Metadata = template.Metadata! with { NamespaceProperty = ns },
            Spec = template.Spec! with { RestartPolicy = "Never", ActiveDeadlineSeconds = TimeSpan.SecondsPerDay },
        };
        await pod.CreateAsync(manifest);
        Console.Error.WriteLine($"Pod {pod.Name} is reading {task.Follow.SourceName}.");
        for (V1ContainerState? state = null; state?.Terminated is null;)
        {
            await Task.Delay(pod.Backoff, token);
            state = await pod.PollAsync(token);
            if (state is null or { Waiting: not null } && pod.IsPastStartTimeout)
            {
                throw pod.Error("has not started");
            }
        }

        var lines = (await pod.ReadLogAsync(lines: 200, token)).Split('\n');
        var answer = lines.LastOrDefault(line => line.StartsWith('{')) is { } last
            ? JsonSerializer.Deserialize(last, AnswerJson.Default.PodAnswer)
            : null;
        return answer ?? throw pod.Error($"has exited without an answer ({lines.FirstOrDefault()})");
    }
}
