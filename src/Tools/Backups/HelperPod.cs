using System.Diagnostics;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Backups;

/// <summary>A temporary pod that does work for the CLI, which creates, polls and deletes it.</summary>
/// <param name="role">A part of the pod's name.</param>
class HelperPod(KubernetesApi api, NamespacedName cluster, string role)
{
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    readonly Stopwatch _age = new();

    public string Name { get; } = $"{cluster.Name}-{role}-{Random.Shared.GetHexString(5, lowercase: true)}";

    /// <summary>The delay before the next poll.</summary>
    public TimeSpan Backoff => ClusterView.Backoff(_age.Elapsed) * 2;

    public bool IsPastStartTimeout => _age.Elapsed > StartTimeout;

    /// <summary>The pod as of the last poll, or null before the first.</summary>
    public V1Pod? Latest { get; private set; }

    protected KubernetesApi Api => api;

    public async Task CreateAsync(V1Pod pod, CancellationToken token)
    {
        await api.CreateAsync(pod with { Metadata = pod.Metadata with { Name = Name } }, token);
        _age.Start();
    }

    /// <summary>Reads the pod again, and returns the state of Slotwise's container.</summary>
    public async Task<V1ContainerState?> PollAsync(CancellationToken token)
    {
        Latest = await api.GetAsync<V1Pod>(cluster.Namespace, Name, token);
        return Latest.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container)?.State;
    }

    /// <summary>Builds the error for a polled pod. The hint is shown if the pod's status names no cause.</summary>
    public UserErrorException Error(string problem, string hint = "see the namespace's events") =>
        new($"pod {Name} {problem}: {FollowerObservation.ProblemOf(Latest!) ?? hint}");

    public Task<string> ReadLogAsync(int lines, CancellationToken token) =>
        api.ReadLogAsync(cluster with { Name = Name }, JobObjects.Container, lines, isPrevious: false, token);

    public Task DeleteAsync() =>
        api.DeleteAsync<V1Pod>(cluster.Namespace, Name, new DeleteOptions(), CancellationToken.None);
}
