using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Modules;

/// <summary>The modules that an image's entrypoint would load. No pod runs that script.</summary>
public static class UnloadedModules
{
    public const string Remedy =
        "set spec.modules.fromImage to true to load them, or name single ones in spec.modules.load";

    /// <summary>Null if the spec asks for all modules that the images of these pods bring.</summary>
    public static string? Describe(RedisClusterSpec spec, IEnumerable<PodObservation> pods)
    {
        var modules = Member.Of(pods).ConvertAll(PodModules.Of);
        var unloaded = modules.SelectMany(pod => pod.Brought.Except(pod.Loaded)).ToList();
        var unwanted = unloaded.Except(ModuleLines.Files(ModuleLines.Of(spec.Modules), unloaded));
        return string.Join(", ", unwanted) is { Length: > 0 } files
            ? $"the image brings modules that servers do not load ({files})"
            : null;
    }
}
