using System.Diagnostics;
using Slotwise.Kubernetes.Client;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Backups;

/// <summary>A pod that accesses a store for the CLI. Disposing this object deletes it.</summary>
/// <param name="role">A part of the pod's name.</param>
sealed class TerminalPod(KubernetesApi api, NamedStore named, string role) : IAsyncDisposable
{
    static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(2);

    readonly Stopwatch _age = new();
    string? _image;
    bool _mayExist;

    public string Name { get; } = $"{named.Cluster}-{role}-{Random.Shared.GetHexString(5, lowercase: true)}";

    /// <summary>The delay before the next poll.</summary>
    public TimeSpan Backoff => ClusterView.Backoff(_age.Elapsed) * 2;

    /// <param name="build">Builds the pod from the settings, with the image set, and an is-OpenShift flag.</param>
    public async Task CreateAsync(Func<JobSettings, bool, V1Pod> build, CancellationToken token)
    {
        _image = named.Job.Image ?? await FindImageAsync(token);
        var pod = build(named.Job with { Image = _image }, await api.HasGroupAsync("security.openshift.io", token));
        pod = pod with { Spec = StoreAffinity.Prefer(pod.Spec!, named.Store, await FindHeldStoresAsync(token)) };
        _mayExist = true;
        try
        {
            await api.CreateAsync(pod with { Metadata = pod.Metadata with { Name = Name } }, CancellationToken.None);
            _age.Start();
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            _mayExist = false;
            throw new UserErrorException($"a pod has to read {named.Place}, and is refused: {error.Message}", error);
        }
    }

    /// <summary>Polls the pod once. Throws if it does not start, or if its container has failed.</summary>
    /// <param name="mayTakeLong">Whether a running container may outlast the startup timeout.</param>
    /// <returns>The state of Slotwise's container.</returns>
    public async Task<V1ContainerState?> LookAsync(bool mayTakeLong, CancellationToken token)
    {
        var pod = await api.GetAsync<V1Pod>(named.Namespace, Name, token);
        var state = pod.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == JobObjects.Container)?.State;
        if (state?.Terminated is { } end)
        {
            return mayTakeLong && end.ExitCode == 0 ? state : throw new UserErrorException(
                $"pod {Name} has ended with exit code {end.ExitCode} ({pod.Status!.Message ?? end.Reason}): check "
                + $"job.resources, and that its image {_image} is not older than this program");
        }

        var isLate = _age.Elapsed > StartsWithin && !(mayTakeLong && state?.Running is not null);
        if (isLate || state?.Waiting?.Reason == "CreateContainerConfigError")
        {
            var trouble = FollowerObservation.TroubleOf(pod)
                ?? "see the namespace's events, and whether a pod on another node has the volume";
            throw new UserErrorException($"pod {Name} has not started: {trouble}");
        }

        return state;
    }

    public async Task<string[]> ReadLogAsync(int lines, CancellationToken token) =>
        (await api.ReadLogAsync(new(named.Namespace, Name), JobObjects.Container, lines, false, token))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_mayExist)
            {
                await api.DeleteAsync<V1Pod>(named.Namespace, Name, new DeleteOptions(), CancellationToken.None);
            }
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            if (error is not KubernetesApiException { IsNotFound: true })
            {
                await Console.Error.WriteLineAsync(
                    $"Warning: a pod may be left over: kubectl delete pod {Name} -n {named.Namespace}");
            }
        }
    }

    async Task<IReadOnlyList<string>> FindHeldStoresAsync(CancellationToken token)
    {
        var archivers = new ListOptions { LabelSelector = RedisClusterLabels.Archiver, Limit = null };
        try
        {
            return named.Store.Volume is null
                ? []
                : StoreAffinity.HeldBy((await api.ListAsync<V1Pod>(named.Namespace, archivers, token)).Items);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            return [];
        }
    }

    async Task<string> FindImageAsync(CancellationToken token) =>
        await SourceOutlook.FindImageAsync(api, named.Namespace, token)
        ?? await SourceOutlook.FindImageAsync(api, "slotwise-system", token)
        ?? await SourceOutlook.FindImageAsync(api, ns: null, token)
        ?? throw new UserErrorException(
            $"a pod has to read {named.Place}, and the operator's image is unknown: set spec.backup.job.image, or ask "
            + "for the right to list the operator's pods");
}
