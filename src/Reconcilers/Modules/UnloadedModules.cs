using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Modules;

/// <summary>
/// Finds modules that the image's entrypoint would load, but that are missing because pods bypass it.
/// </summary>
public static class UnloadedModules
{
    public const string Remedy =
        "set spec.modules.fromImage to true to load them, or name single ones in spec.modules.load";

    /// <summary>
    /// Describes, for the user, the modules that the pods' images bundle but servers do not load; null if the spec
    /// requests them all.
    /// </summary>
    public static string? Describe(ClusterObservation seen, IReadOnlyList<PodObservation> pods)
    {
        var spec = seen.Cluster.Spec;
        var modules = Member.Of(pods).ConvertAll(PodModules.Of);
        var unloaded = modules.SelectMany(pod => pod.Bundled.Except(pod.Loaded)).ToList();
        var unwanted = unloaded.Except(ModuleVariable.Files(ModuleVariable.Of(spec.Modules), unloaded));
        return string.Join(", ", unwanted) is { Length: > 0 } files
            ? $"the image brings modules that servers do not load ({files})"
            : spec.Modules is null
                && pods.Any(pod => IsKnownToBundleModules(spec.Image, pod) && !ReportsModules(seen, pod))
            ? $"the official image {spec.Image} brings modules that servers do not load (JSON, search and others)"
            : null;
    }

    static bool IsKnownToBundleModules(string image, PodObservation pod) =>
        pod.Server is { } server && image.Split('@')[0].Split('/') switch
        {
            [.., var name] when name.Split(':')[0] == "valkey-bundle" => true,
            [_] or [.., "library" or "docker.io", _] =>
                ServerVersion.Of(server.Info) is { IsValkey: false, Major: >= 8 },
            _ => false,
        };

    /// <summary>
    /// Whether the pod's start.sh reports which modules its image bundles. That of earlier operator releases does not,
    /// so the modules can only be guessed from the image name.
    /// </summary>
    static bool ReportsModules(ClusterObservation seen, PodObservation pod)
    {
        var script = ScriptSet.KeyOf(PodTemplates.ScriptSetOf(pod.Pod.Metadata), ConfigMaps.StartScript);
        return seen.Objects.ConfigMaps.All(map =>
            map.Data?.GetValueOrDefault(script)?.Contains("prepare_modules", StringComparison.Ordinal) != false);
    }
}
