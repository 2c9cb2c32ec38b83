namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The modules of a pod template, as start.sh reads them: the word <c>image</c> for those of the image, and a line with
/// the path and the arguments for each named one.
/// </summary>
public static class ModuleLines
{
    public const string Variable = "SLOTWISE_MODULES";

    const string FromImage = "image";

    /// <summary>Empty for no modules.</summary>
    public static string Of(RedisClusterModules? modules)
    {
        var named = (modules?.Load ?? []).Select(module => string.Join(' ', module.Args.Prepend(module.Path)));
        return string.Join('\n', modules is { FromImage: true } ? named.Prepend(FromImage) : named);
    }

    public static string Of(V1PodSpec? pod) =>
        RedisOf(pod)?.Env?.FirstOrDefault(variable => variable.Name == Variable)?.Value ?? "";

    /// <summary>The names of the files that these lines load from an image that brings the given files.</summary>
    public static string[] Files(string lines, IEnumerable<string> brought) =>
    [
        .. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(line => line == FromImage ? brought : [Path.GetFileName(line.Split(' ')[0])])
            .Distinct(),
    ];

    static V1Container? RedisOf(V1PodSpec? pod) =>
        pod?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);
}
