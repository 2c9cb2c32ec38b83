namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Encodes a pod template's modules for start.sh: the word <c>image</c> for those bundled with the image, and one line
/// with the path and the arguments for each module that the spec lists.
/// </summary>
public static class ModuleVariable
{
    public const string Name = "SLOTWISE_MODULES";

    const string FromImage = "image";

    /// <summary>Returns the lines for <c>spec.modules</c>; empty for no modules.</summary>
    public static string Of(RedisClusterModules? modules)
    {
        var named = (modules?.Load ?? []).Select(module => string.Join(' ', module.Args.Prepend(module.Path)));
        return string.Join('\n', modules is { FromImage: true } ? named.Prepend(FromImage) : named);
    }

    public static string Of(V1PodSpec? pod) =>
        RedisOf(pod)?.Env?.FirstOrDefault(variable => variable.Name == Name)?.Value ?? "";

    /// <summary>Returns the module files that these lines load, given the files bundled with the image.</summary>
    public static string[] Files(string lines, IEnumerable<string> bundled) =>
    [
        .. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(line => line == FromImage ? bundled : [Path.GetFileName(line.Split(' ')[0])])
            .Distinct(),
    ];

    static V1Container? RedisOf(V1PodSpec? pod) =>
        pod?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);
}
