namespace Slotwise.Reconcilers.State;

/// <summary>
/// The modules of a running server, by file name. start.sh reports them as directories in the path of
/// <see cref="LackingPrograms.Directive"/>, which every reconcile reads anyway.
/// </summary>
/// <param name="Loaded">The modules that the server has loaded.</param>
/// <param name="Brought">The modules that the image contains, loaded or not.</param>
public sealed record PodModules(IReadOnlyList<string> Loaded, IReadOnlyList<string> Brought)
{
    const string Loads = "/loads,";
    const string Brings = "/brings,";

    /// <summary>The modules encoded as a directory path, the way start.sh writes it.</summary>
    public string Report => string.Concat(Loaded.Select(file => Loads + file).Concat(Brought.Select(f => Brings + f)));

    public static PodModules Of(Member member) => Read(member.Server.Config);

    public static PodModules Read(IReadOnlyDictionary<string, string> config)
    {
        var path = config.GetValueOrDefault(LackingPrograms.Directive) ?? "";
        return new PodModules(After(Loads), After(Brings));

        string[] After(string mark) => !path.Contains(mark, StringComparison.Ordinal) ? []
            : [.. path.Split(mark).Skip(1).Select(rest => rest.Split('/')[0])];
    }

    /// <summary>Returns the modules that the pod does not request, loaded only to read its volume.</summary>
    public static IEnumerable<string> LeftOverOn(Member member) =>
        Of(member).Loaded.Except(ModuleLines.Files(ModuleLines.Of(member.Pod.Pod.Spec), Of(member).Brought));

    /// <summary>
    /// Returns a module that the holder's keys may need and the other server lacks; null if there is none. This happens
    /// when a cluster is recreated on retained volumes without the module in its spec.
    /// </summary>
    public static string? FindLacking(ClusterView view, Member holder, Member other) => LeftOverOn(holder)
        .Except(Of(other).Loaded)
        .FirstOrDefault(file => ModuleStages.Read(view.Observation.CredentialsSecret)[file] != ModuleStage.Leaving);
}
