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
            : null;
    }
}
