using Slotwise.Kubernetes.Client;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Backups;

/// <summary>A pod that accesses a store for the CLI.</summary>
sealed class StoreAccessPod(KubernetesApi api, NamedStore named, string role)
    : HelperPod(api, new(named.Namespace, named.Cluster), role)
{
    string? _image;

    /// <summary>Creates the temporary pod through which the CLI accesses a backup store.</summary>
    /// <param name="build">Builds the pod from the Job settings (image set) and whether this is OpenShift.</param>
    public async Task CreateAsync(Func<JobSettings, bool, V1Pod> build, CancellationToken token)
    {
        _image = named.Job.Image ?? await FindImageAsync(token);
        var pod = build(named.Job with { Image = _image }, await Api.HasGroupAsync("security.openshift.io", token));
        pod = pod with { Spec = StoreAffinity.Prefer(pod.Spec!, named.Store, await FindHeldStoresAsync(token)) };
        try
        {
            await CreateAsync(pod);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            throw new UserErrorException($"a pod has to read {named.Place}, and is refused: {error.Message}", error);
        }
    }

    /// <summary>Checks once on the CLI's temporary pod. Throws if it does not start, or has failed.</summary>
    /// <param name="mayTakeLong">Whether a running container may outlast the startup timeout.</param>
    /// <returns>The state of Slotwise's container.</returns>
    public async Task<V1ContainerState?> CheckAsync(bool mayTakeLong, CancellationToken token)
    {
        var state = await PollAsync(token);
        if (state?.Terminated is { } exit)
        {
            return mayTakeLong && exit.ExitCode == 0 ? state : throw new UserErrorException(
                $"pod {Name} has exited with code {exit.ExitCode} ({Latest!.Status!.Message ?? exit.Reason}): "
                + $"check job.resources, and that its image {_image} is not older than this program");
        }

        var isLate = IsPastStartTimeout && !(mayTakeLong && state?.Running is not null);
        return isLate || state?.Waiting?.Reason == "CreateContainerConfigError"
            ? throw Error(
                "has not started", "see the namespace's events, and whether a pod on another node has the volume")
            : state;
    }

    public async Task<string[]> ReadLinesAsync(int lines, CancellationToken token) =>
        (await ReadLogAsync(lines, token)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    async Task<IReadOnlyList<string>> FindHeldStoresAsync(CancellationToken token)
    {
        var archivers = new ListOptions { LabelSelector = RedisClusterLabels.Archiver, Limit = null };
        try
        {
            return named.Store.Volume is null
                ? []
                : StoreAffinity.MountedBy((await Api.ListAsync<V1Pod>(named.Namespace, archivers, token)).Items);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            return [];
        }
    }

    async Task<string> FindImageAsync(CancellationToken token) =>
        await FollowSourceCheck.FindImageAsync(Api, named.Namespace, token)
        ?? await FollowSourceCheck.FindImageAsync(Api, "slotwise-system", token)
        ?? await FollowSourceCheck.FindImageAsync(Api, ns: null, token)
        ?? throw new UserErrorException(
            $"a pod has to read {named.Place}, and the operator's image is unknown: set spec.backup.job.image, or ask "
            + "for the right to list the operator's pods");
}
