using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The disk, memory and CPUs that a restore's pod uses to replay a history.</summary>
static class ReplayResources
{
    const string Disk = "ephemeral-storage";
    const long MinDefaultRequest = 256 << 20;

    /// <summary>
    /// The largest default disk request. A node may have only 20 GiB, so more could be unschedulable.
    /// </summary>
    const long MaxDefaultRequest = 4L << 30;

    public static ReplayTask Describe(RedisCluster cluster, JobTask task, JobSettings settings)
    {
        var spec = cluster.Spec;
        var config = spec.Config.Select(one => KeyValuePair.Create(one.Key, $"{one.Value}"));
        var servers = $"{spec.Image} {ModuleVariable.Of(spec.Modules)} {ReplaySettings.Write(config)}";
        var restore = ContentHash.Of($"{task.InPlace?.Run ?? cluster.Metadata.Uid} {servers}");

        // The loader sidecar's default limit is not used here: for a new cluster it is the memory of all shards, which
        // may be more than the node has.
        var serverLimit = RedisConfig.MemoryLimit(spec.Resources);
        var given = RedisConfig.MemoryLimit(settings.Resources);
        var memory = given > serverLimit ? given : serverLimit ?? given;
        var processors = spec.Resources?.Limits?.TryGetValue("cpu", out var cpu) == true ? (int?)cpu.Amount : null;
        return new ReplayTask(restore, (long?)memory, processors, ReplaySettings.Write(config))
        {
            GivenScratch = (long?)settings.Scratch?.Size.Amount,
            RequestedScratch = FindRequest(spec, settings),
        };
    }

    /// <summary>
    /// Gives disk space to the temporary Redis server in which a restore replays archived writes: the user's scratch
    /// PVC, or else a request for ephemeral storage.
    /// </summary>
    /// <param name="folder">The subPath on the PVC, which other pods may use too.</param>
    public static V1PodSpec AddScratch(V1PodSpec pod, RedisClusterSpec spec, JobSettings settings, string folder)
    {
        if (settings.Scratch?.ClaimName is not { } claim)
        {
            var main = Request(pod.Containers[0], FindRequest(spec, settings)!.Value);
            return pod with { Containers = [main, .. pod.Containers.Skip(1)] };
        }

        var volume =
            new V1Volume { Name = LoaderObjects.Container, PersistentVolumeClaim = new() { ClaimName = claim } };
        return pod with
        {
            Volumes = [.. pod.Volumes!.Select(one => one.Name == volume.Name ? volume : one)],
            Containers =
                [.. pod.Containers.Select(one => one with { VolumeMounts = [.. one.VolumeMounts!.Select(InFolder)] })],
        };

        V1VolumeMount InFolder(V1VolumeMount mount) =>
            mount.Name == volume.Name ? mount with { SubPath = folder } : mount;
    }

    /// <summary>Returns the bytes of ephemeral storage to request; null if a PVC is used instead.</summary>
    static long? FindRequest(RedisClusterSpec spec, JobSettings settings) => settings.Scratch switch
    {
        { ClaimName: not null } => null,
        { Size: var size } => (long)size.Amount,
        _ when (AmountOf(settings.Resources?.Requests) ?? AmountOf(settings.Resources?.Limits)) is { } own => own,
        _ => Math.Clamp(
            (long?)RedisConfig.MemoryLimit(spec.Resources) ?? 1 << 30, MinDefaultRequest, MaxDefaultRequest),
    };

    static long? AmountOf(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts?.TryGetValue(Disk, out var amount) == true ? (long)amount.Amount : null;

    static V1Container Request(V1Container container, long bytes)
    {
        var given = container.Resources!;
        var limits = AmountOf(given.Limits) < bytes ? With(given.Limits) : given.Limits;
        return container with { Resources = given with { Requests = With(given.Requests), Limits = limits } };

        SortedDictionary<string, Quantity> With(IReadOnlyDictionary<string, Quantity>? amounts) =>
            new(amounts?.ToDictionary() ?? [], StringComparer.Ordinal) { [Disk] = $"{bytes}" };
    }
}
