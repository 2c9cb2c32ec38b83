using Slotwise.Tools.Doctor;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Logs;

/// <summary>A container whose log belongs to a cluster.</summary>
/// <param name="Label">What its lines are prefixed with.</param>
sealed record LogSource(V1Pod Pod, V1ContainerStatus Container, string Label, bool IsOperator)
{
    /// <summary>The labels of the pods that run Jobs, the archiver, the follower and the gateway.</summary>
    static readonly string[] WorkerLabels =
        [RedisClusterLabels.Job, RedisClusterLabels.Follower, RedisClusterLabels.Gateway];

    public string Id => $"{Pod.Metadata.Uid}/{Container.Name}";

    /// <summary>Finds the containers that have started, and reports the pods that are absent or unreadable.</summary>
    /// <exception cref="UserErrorException">There is no such cluster, or the API server does not answer.</exception>
    public static async Task<List<LogSource>> FindAsync(
        LiveApi api, NamespacedName cluster, Action<string> reportMissing, CancellationToken token)
    {
        var wanted = await FindWantedPodsAsync(api, cluster, reportMissing, token);
        List<LogSource> sources = [];
        try
        {
            var servers = await api.ListAsync<V1Pod>(cluster, token);
            foreach (var absent in wanted.Except(servers.Select(pod => pod.Metadata.Name!)))
            {
                reportMissing($"pod {absent} does not exist");
            }

            sources.AddRange(servers.SelectMany(pod => Of(pod, ClusterNames.RedisContainer, isOperator: false)));
            foreach (var label in WorkerLabels)
            {
                var workers = await api.ListAsync<V1Pod>(cluster, label, token);
                sources.AddRange(workers.SelectMany(pod => Of(pod, only: null, isOperator: false)));
            }
        }
        catch (UserErrorException error) when (error.InnerException is KubernetesApiException { IsForbidden: true })
        {
            reportMissing($"the cluster's pods: {error.Message}");
        }

        var operators = await OperatorPods.FindAsync(api, cluster, token);
        if (operators is [])
        {
            reportMissing("the operator's lines: none of its pods runs, or you may not list pods in its namespace");
        }

        sources.AddRange(operators.SelectMany(pod => Of(pod, OperatorPods.ContainerOf(pod)?.Name, isOperator: true)));
        return [.. sources.DistinctBy(source => source.Id)];

        List<LogSource> Of(V1Pod pod, string? only, bool isOperator)
        {
            var name = pod.Metadata.Name!;
            var containers = (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
                .Where(container => only is null || container.Name == only)
                .ToList();
            var started =
                containers.FindAll(one => one is { State.Waiting: null } or { LastState.Terminated: not null });
            if (started is [])
            {
                reportMissing($"pod {name} has not started");
            }

            return started.ConvertAll(container =>
                new LogSource(pod, container, containers.Count > 1 ? $"{name}/{container.Name}" : name, isOperator));
        }
    }

    static async Task<List<string>> FindWantedPodsAsync(
        LiveApi api, NamespacedName cluster, Action<string> reportMissing, CancellationToken token)
    {
        try
        {
            var resource = await api.GetClusterAsync(cluster, token);
            return
            [
                .. from shard in Enumerable.Range(0, resource.Status?.DesiredShards ?? resource.Spec.Shards)
                   from ordinal in Enumerable.Range(0, resource.Spec.ServersPerShard)
                   select ClusterNames.Pod(cluster.Name, shard, ordinal),
            ];
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            reportMissing("which pods should exist: ask for a role that allows get on redisclusters");
            return [];
        }
    }
}
