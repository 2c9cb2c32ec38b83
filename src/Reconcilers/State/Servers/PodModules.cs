namespace Slotwise.Reconcilers.State;

/// <summary>
/// The modules of a running server, by file name. start.sh reports them as directories in the path of
/// <see cref="MissingPrograms.Directive"/>, which every reconcile reads anyway.
/// </summary>
/// <param name="Loaded">The modules that the server has loaded.</param>
/// <param name="Bundled">The modules that the image contains, loaded or not.</param>
public sealed record PodModules(IReadOnlyList<string> Loaded, IReadOnlyList<string> Bundled)
{
    const string LoadedPrefix = "/loads,";
    const string BundledPrefix = "/brings,";

    /// <summary>
    /// The loaded and bundled Redis modules, encoded as the directory path in which start.sh reports them.
    /// </summary>
    public string Report =>
        string.Concat(Loaded.Select(file => LoadedPrefix + file).Concat(Bundled.Select(f => BundledPrefix + f)));

    public static PodModules Of(Member member) => Read(member.Server.Config);

    public static PodModules Read(IReadOnlyDictionary<string, string> config)
    {
        var path = config.GetValueOrDefault(MissingPrograms.Directive) ?? "";
        return new PodModules(After(LoadedPrefix), After(BundledPrefix));

        string[] After(string prefix) => !path.Contains(prefix, StringComparison.Ordinal) ? []
            : [.. path.Split(prefix).Skip(1).Select(rest => rest.Split('/')[0])];
    }

    /// <summary>
    /// Returns the Redis modules that a server has loaded although its pod spec does not ask for them, only because the
    /// data on its volume may need them.
    /// </summary>
    public static IEnumerable<string> LeftOverOn(Member member) =>
        Of(member).Loaded.Except(ModuleVariable.Files(ModuleVariable.Of(member.Pod.Pod.Spec), Of(member).Bundled));

    /// <summary>
    /// Returns a Redis module that the holder's keys may need and the other server lacks; null if there is none. This
    /// happens when a cluster is recreated on retained volumes without the module in its spec.
    /// </summary>
    public static string? FindMissing(ClusterView view, Member holder, Member other) => LeftOverOn(holder)
        .Except(Of(other).Loaded)
        .FirstOrDefault(file => ModuleStages.Read(view.Observation.CredentialsSecret)[file] != ModuleStage.Leaving);
}
