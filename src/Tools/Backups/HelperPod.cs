using System.Diagnostics;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Backups;

/// <summary>A temporary pod that does work for the CLI. Disposing this object deletes it.</summary>
/// <param name="role">A part of the pod's name.</param>
class HelperPod(KubernetesApi api, NamespacedName cluster, string role) : IAsyncDisposable
{
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    readonly Stopwatch _age = new();
    bool _mayExist;

    public string Name { get; } = $"{cluster.Name}-{role}-{Random.Shared.GetHexString(5, lowercase: true)}";

    /// <summary>The delay before the CLI polls its temporary pod again. It grows with the pod's age.</summary>
    public TimeSpan Backoff => ClusterView.Backoff(_age.Elapsed) * 2;

    public bool IsPastStartTimeout => _age.Elapsed > StartTimeout;

    /// <summary>The CLI's temporary pod as last read from the API server, or null before the first poll.</summary>
    public V1Pod? Latest { get; private set; }

    protected KubernetesApi Api => api;

    /// <summary>Creates the pod. This cannot be cancelled, or the pod could appear after its deletion.</summary>
    public async Task CreateAsync(V1Pod pod)
    {
        _mayExist = true;
        try
        {
            await api.CreateAsync(pod with { Metadata = pod.Metadata with { Name = Name } }, CancellationToken.None);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            _mayExist = false;
            throw;
        }

        _age.Start();
    }

    /// <summary>Reads the pod again, and returns the state of Slotwise's container.</summary>
    public async Task<V1ContainerState?> PollAsync(CancellationToken token)
    {
        Latest = await api.GetAsync<V1Pod>(cluster.Namespace, Name, token);
        return Latest.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container)?.State;
    }

    /// <summary>
    /// Builds the error message for a failure of the CLI's temporary pod. It ends with the cause from the pod's last
    /// polled status or, if that names none, with the hint.
    /// </summary>
    public UserErrorException Error(string problem, string hint = "see the namespace's events") =>
        new($"pod {Name} {problem}: {FollowerObservation.ProblemOf(Latest!) ?? hint}");

    public Task<string> ReadLogAsync(int lines, CancellationToken token) =>
        api.ReadLogAsync(cluster with { Name = Name }, JobObjects.Container, lines, isPrevious: false, token);

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_mayExist)
            {
                await api.DeleteAsync<V1Pod>(cluster.Namespace, Name, new DeleteOptions(), CancellationToken.None);
            }
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            if (error is not KubernetesApiException { IsNotFound: true })
            {
                await Console.Error.WriteLineAsync(CommandHints.AddContext(
                    $"Warning: a pod may be left over: kubectl delete pod {Name} -n {cluster.Namespace}"));
            }
        }
    }
}
