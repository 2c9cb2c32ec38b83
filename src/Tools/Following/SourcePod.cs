using System.Diagnostics;
using System.Text.Json;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Following;

/// <summary>Runs a one-off follower pod. The CLI seldom reaches the source, and need not read its Secrets.</summary>
static class SourcePod
{
    static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(2);

    public static async Task<PodAnswer> RunAsync(
        KubernetesApi api, RedisCluster cluster, string image, string[] arguments, CancellationToken token)
    {
        var (ns, name) = NamespacedName.Of(cluster);
        var task = new FollowTask(ns, name, Run: "", cluster.Spec.Follow!);
        var template = FollowerObjects.BuildPod(cluster, task, image, $"redis-{arguments[0]}", arguments);
        var key = new NamespacedName(ns, $"{name}-{arguments[0]}-{Random.Shared.GetHexString(5, lowercase: true)}");
        var pod = new V1Pod
        {
            Metadata = template.Metadata! with { NamespaceProperty = ns, Name = key.Name },
            Spec = template.Spec! with { RestartPolicy = "Never", ActiveDeadlineSeconds = TimeSpan.SecondsPerDay },
        };
        await api.CreateAsync(pod, token);
        try
        {
            await Console.Error.WriteLineAsync($"Pod {key.Name} is reading {task.Follow.SourceName}.");
            for (var waited = Stopwatch.StartNew(); StateOf(pod)?.Terminated is null;)
            {
                await Task.Delay(ClusterView.Backoff(waited.Elapsed) * 2, token);
                pod = await api.GetAsync<V1Pod>(ns, key.Name, token);
                if (StateOf(pod) is null or { Waiting: not null } && waited.Elapsed > StartsWithin)
                {
                    throw Failed("has not started");
                }
            }

            var lines = (await api.ReadLogAsync(key, JobObjects.Container, 200, isPrevious: false, token)).Split('\n');
            var answer = lines.LastOrDefault(line => line.StartsWith('{')) is { } last
                ? JsonSerializer.Deserialize(last, AnswerJson.Default.PodAnswer)
                : null;
            if (task.Follow.HasChoiceOrUrl && answer is { KnowsChoice: false })
            {
                throw new UserErrorException($"{image}: {FollowerObjects.NeedsNewerImage}, or upgrade the operator");
            }

            var hint = task.Follow is { HasChoiceOrUrl: true, Image: not null }
                ? $"; {FollowerObjects.NeedsNewerImage}"
                : "";
            return answer ?? throw Failed($"has ended without an answer ({lines.FirstOrDefault()}{hint})");
        }
        finally
        {
            await api.DeleteAsync<V1Pod>(ns, key.Name, new DeleteOptions(), CancellationToken.None);
        }

        UserErrorException Failed(string how) =>
            new($"pod {key.Name} {how}: {FollowerObservation.TroubleOf(pod) ?? "see the namespace's events"}");
    }

    static V1ContainerState? StateOf(V1Pod pod) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(container => container.Name == JobObjects.Container)?.State;
}
