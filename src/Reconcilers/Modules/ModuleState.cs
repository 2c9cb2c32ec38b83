using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Modules;

/// <summary>
/// The current and next stage of each module. Steps and pod templates use only the stages that are already in the
/// Secret, so each stage is persisted before it is acted on.
/// </summary>
public sealed class ModuleState
{
    readonly ClusterView _view;
    readonly string _wanted;

    ModuleState(ClusterView view)
    {
        _view = view;
        _wanted = ModuleVariable.Of(view.Spec.Modules);
        Stages = ModuleStages.Read(view.Observation.CredentialsSecret);
        var loaded = view.Members.SelectMany(member => PodModules.Of(member).Loaded);
        Files = [.. Stages.Files.Union(loaded).Order(StringComparer.Ordinal)];
        StillLoaded = [.. Files.Where(file => Stages[file] != ModuleStage.Leaving && !IsWanted(file))];
        ToSearch = [.. StillLoaded.Where(MayHaveKeys)];
        Search = ToSearch.Count == 0
            ? null
            : SearchProgress.Read(view.Observation.CredentialsSecret, HashSearchInputs());
    }

    /// <summary>How far each module is in being added or removed, as recorded in the credentials Secret.</summary>
    public ModuleStages Stages { get; }

    /// <summary>
    /// The file names of all modules that a server has loaded, or whose rollout the credentials Secret records.
    /// </summary>
    public IReadOnlyList<string> Files { get; }

    /// <summary>The modules that were removed from the spec, but that servers must still load.</summary>
    public IReadOnlyList<string> StillLoaded { get; }

    /// <summary>The modules that were removed from the spec, are still loaded, and may have keys.</summary>
    public IReadOnlyList<string> ToSearch { get; }

    /// <summary>The progress of the scan for keys of removed modules; null if there is nothing to scan for.</summary>
    public SearchProgress? Search { get; }

    /// <summary>
    /// Whether clients are denied the commands of all modules being removed, so that a scan for their keys is
    /// conclusive. The earlier scan, with the commands still allowed, only avoids breaking applications that still use
    /// the modules.
    /// </summary>
    public bool IsFinalSearch => ToSearch.All(file => Stages[file] != ModuleStage.Open);

    /// <summary>
    /// Whether ACL rule changes are pending. They must go first: the ACL file accepts none once the commands of a
    /// module that is being removed are denied.
    /// </summary>
    public bool AreRulesChanging => NewRules.Of(_view).Any(rules => rules.IsDue && rules.Refuse(_view) is null);

    /// <summary>Each module's next stage of being added or removed; unchanged while the spec is invalid.</summary>
    public ModuleStages Next => InvalidSpec.Of(_view).Count > 0
        ? Stages
        : ModuleStages.Of(Files.Where(file => !IsGone(file)).Select(file => (file, NextStage(file))));

    /// <summary>
    /// The pod template's module lines: the spec's, or the current ones while a removed module must still be loaded.
    /// </summary>
    public string Lines => StillLoaded.Count == 0 ? _wanted : FindLinesWithStillLoaded() ?? _wanted;

    /// <summary>
    /// The pods whose servers still have a removed module loaded that is ready to be unloaded (Leaving). They are
    /// replaced even if their template is current.
    /// </summary>
    public IReadOnlyList<PodObservation> PodsWithLeftovers => field ??=
    [
        .. from member in Files.Count == 0 ? [] : _view.Members
           where PodModules.LeftOverOn(member).Any(file => Stages[file] == ModuleStage.Leaving)
           select member.Pod,
    ];

    IEnumerable<V1PodSpec?> Templates =>
        _view.Observation.Objects.StatefulSets.Where(_view.IsOurs).Select(set => set.Spec?.Template.Spec);

    public static ModuleState Of(ClusterView view) =>
        view.GetOrCompute(nameof(ModuleState), view => new ModuleState(view));

    /// <summary>
    /// Whether the spec requests this module file, by name or as one of the image's bundled modules. If no running
    /// server has loaded it, it is assumed to be bundled.
    /// </summary>
    public bool IsWanted(string file) => MembersWith(file) is [_, ..] members
        ? members.Exists(member => Loads(_wanted, PodModules.Of(member).Bundled, file))
        : Loads(_wanted, [file], file);

    public List<Member> MembersWith(string file) =>
        [.. _view.Members.Where(member => PodModules.Of(member).Loaded.Contains(file))];

    /// <summary>Returns the next stage of a module, from its current stage and whether the spec requests it.</summary>
    ModuleStage NextStage(string file) => (Stages[file], IsWanted(file)) switch
    {
        (ModuleStage.Open or ModuleStage.Closing, true) => ModuleStage.Open,
        (_, true) => IsEverywhere(file) ? ModuleStage.Open : ModuleStage.Arriving,
        _ when !ToSearch.Contains(file) => ModuleStage.Leaving,
        (ModuleStage.Closing, _) when Search!.HasFound || _view.Spec.ReplicasPerShard == 0 => ModuleStage.Open,
        (ModuleStage.Open, _) when Search!.IsDone && !AreRulesChanging => ModuleStage.Closing,
        (var stage, _) => Search!.IsDone && IsFinalSearch ? ModuleStage.Leaving : stage,
    };

    /// <summary>
    /// Whether the module may have keys. One that is still being added has none, unless a retained volume brought them,
    /// or the Secret has lost the record that it was in use.
    /// </summary>
    bool MayHaveKeys(string file)
    {
        return Stages[file] != ModuleStage.Arriving || CameWithVolume() || IsOnMasterWithKeys() || MayHaveLostStage();

        bool IsLeftOverOn(Member member) => PodModules.LeftOverOn(member).Contains(file);

        bool CameWithVolume() => !_view.Observation.WasFormed && _view.Members.Any(IsLeftOverOn);

        bool IsOnMasterWithKeys() => _view.Masters.Any(master => master.Server.HoldsKeys && IsLeftOverOn(master));

        bool MayHaveLostStage() =>
            _view is { Observation.WasFormed: true, Members.Count: > 0 }
            && MembersWith(file).Count == _view.Members.Count;
    }

    /// <summary>Whether every server has the module, and so will every pod that a StatefulSet creates.</summary>
    bool IsEverywhere(string file) =>
        _view is { Unreachable: [], Members: [var first, ..] }
        && MembersWith(file).Count == _view.Members.Count
        && Templates.Concat(_view.Observation.Pods.Select(pod => pod.Pod.Spec))
            .All(pod => Loads(ModuleVariable.Of(pod), PodModules.Of(first).Bundled, file));

    bool IsGone(string file) => Stages[file] is ModuleStage.Arriving or ModuleStage.Leaving
        && _view.Unreachable.Count == 0
        && MembersWith(file).Count == 0;

    /// <summary>
    /// Finds a pod's or template's module list that has all the removed modules that servers must still load. It
    /// prefers the masters' lists, which are known to work.
    /// </summary>
    string? FindLinesWithStillLoaded() => _view.Masters.Concat(_view.Members).Select(member => member.Pod.Pod.Spec)
        .Concat(Templates)
        .Select(ModuleVariable.Of)
        .FirstOrDefault(lines => StillLoaded.All(file => Loads(lines, StillLoaded, file)));

    /// <summary>
    /// Hashes the state whose change restarts the scan for keys of removed modules. A SCAN cursor is valid in one
    /// process only, and misses keys whose slot moves.
    /// </summary>
    string HashSearchInputs()
    {
        var masters = from master in IsFinalSearch ? _view.Masters : []
                      select $"{master.Server.Info.RunId} {master.Server.Myself.ConfigEpoch} {master.Server.Slots}";
        var request = $"{_view.Observation.Cluster.Metadata.Generation} {Stages.Text}";
        return ContentHash.Of(string.Join('\n', [request, .. ToSearch, .. masters]));
    }

    static bool Loads(string lines, IEnumerable<string> bundled, string file) =>
        ModuleVariable.Files(lines, bundled).Contains(file);
}
