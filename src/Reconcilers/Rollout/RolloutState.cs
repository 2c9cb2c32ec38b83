using System.Text.Json;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>The pods and templates of each shard that differ from the spec. The rules decide what to do.</summary>
public sealed class RolloutState
{
    readonly ClusterView _view;
    readonly ILookup<int, ShardRollout> _byIndex;
    readonly ILookup<string?, Member> _byStamp;
    readonly ILookup<string?, ShardRollout> _byLiveStamp;
    readonly OrderedDictionary<(string? Restart, V1ResourceRequirements? Resources), string> _resizedStamps = [];

    RolloutState(ClusterView view, IReadOnlyList<ShardRollout> shards)
    {
        _view = view;
        Shards = shards;
        _byIndex = shards.ToLookup(shard => shard.Shard);
        _byLiveStamp = shards.ToLookup(shard => shard.LiveStamp);
        _byStamp = view.Members.ToLookup(member => PodTemplates.StampOf(member.Pod.Pod.Metadata));
    }

    /// <summary>
    /// The rolling update's state for each shard that the spec asks for and that has a StatefulSet, and for the
    /// <see cref="SurplusUpdates"/>.
    /// </summary>
    public IReadOnlyList<ShardRollout> Shards { get; }

    /// <summary>The update state of shards that a scale-in removes. Only their broken pods get new volumes.</summary>
    public IEnumerable<ShardRollout> SurplusShards =>
        from shard in _view.SurplusShards
        let set = _view.StatefulSet(shard)
        where set is { Metadata.DeletionTimestamp: null, Spec.Replicas: > 0 } && Find(shard) is null
        select OfShard(_view, shard, set);

    /// <summary>How many pods are still to be replaced.</summary>
    public int PodsLeft => Shards.Sum(shard => shard.Outdated.Count);

    /// <summary>The reason for the pending update; null if nothing is outdated.</summary>
    public string? Reason => Shards.FirstOrDefault(shard => shard.NeedsUpdate)?.Reason;

    public static RolloutState Of(ClusterView view) => view.GetOrCompute(nameof(RolloutState), Compute);

    /// <summary>Returns the shard's update state; null if the shard is surplus or has no StatefulSet.</summary>
    public ShardRollout? Find(int shard) => _byIndex[shard].FirstOrDefault();

    /// <summary>The first shard whose StatefulSet has the template with this stamp; null if none has.</summary>
    public ShardRollout? FindWithTemplate(string? stamp) => _byLiveStamp[stamp].FirstOrDefault();

    static RolloutState Compute(ClusterView view)
    {
        return new RolloutState(view,
        [
            .. from shard in Enumerable.Range(0, view.Spec.Shards).Union(SurplusUpdates.Find(view))
               let set = view.StatefulSet(shard)
               where set is { Metadata.DeletionTimestamp: null, Spec: not null }
               select OfShard(view, shard, set),
        ]);
    }

    static ShardRollout OfShard(ClusterView view, int shard, V1StatefulSet set)
    {
        var cluster = view.Observation.Cluster;
        var live = set.Spec!.Template;
        var (shared, template) = (live, new Lazy<V1PodTemplateSpec>(live));
        var isCurrent = true;
        if (InvalidSpec.Of(view).Count == 0)
        {
            // Removing the restart annotation must not trigger a restart, so the template keeps its last value.
            var restart = RestartOf(cluster.Metadata) ?? RestartOf(live.Metadata);
            var chosen = view.GetOrCompute(
                restart is null ? nameof(WithScripts) : $"{nameof(WithScripts)} {restart}",
                view => WithScripts(view, Extras(view, restart)));
            shared = SharedTemplateOf(view, chosen);
            template = shard == 0 ? new(shared) : new(() => PodTemplates.Build(cluster, shard, chosen));
            isCurrent = PodTemplates.StampOf(live.Metadata) == PodTemplates.StampOf(shared.Metadata)
                && !TemplateDrift.WasEdited(view, set);
        }

        var wanted = view.Spec.ServersPerShard;
        var pods = view.Observation.PodsOf(shard).Where(pod => pod.Ordinal < wanted).ToList();
        var lacksPods = pods.Count < Math.Min(wanted, set.Spec.Replicas ?? 1);
        List<VolumeReplacement> replacements =
            [.. pods.Select(pod => VolumeReplacement.Of(view, pod)).OfType<VolumeReplacement>()];
        var needsNewSet = VolumeChange.NeedsNewSet(view, set)
            || (replacements.Count > 0 && VolumeClaims.SizeOf(set) < view.Spec.Storage?.Size);
        return new ShardRollout(shard, set, shared, template, isCurrent, pods, lacksPods)
        {
            VolumeReplacements = replacements,
            RecreateReason = needsNewSet ? VolumeChange.Describe(set, view.Spec.Storage) : null,

            // Replace pods to unload a removed module only if shards have replicas. Otherwise the new pod would load
            // its keys from the same volume, and need that module again.
            WithLeftoverModules = wanted > 1 ? ModuleState.Of(view).PodsWithLeftovers : [],
        };
    }

    /// <summary>
    /// Returns shard 0's desired pod template. Other shards' templates differ only in the shard label, so this one is
    /// used wherever that label does not matter.
    /// </summary>
    static V1PodTemplateSpec SharedTemplateOf(ClusterView view, TemplateExtras extras) => view.Cache.GetOrCompute(
        $"{nameof(SharedTemplateOf)} {CacheKeyOf(view, extras)}",
        extras,
        () => PodTemplates.Build(view.Observation.Cluster, 0, extras));

    /// <summary>
    /// Returns a suffix for a built pod template's cache key. One reconcile may need several variants at once, which
    /// differ in their scripts or their restart annotation.
    /// </summary>
    static string CacheKeyOf(ClusterView view, TemplateExtras extras) =>
        (extras.ScriptSet == 0 ? "first " : "later ")
        + (extras.Restart == RestartOf(view.Observation.Cluster.Metadata) ? "" : extras.Restart);

    /// <summary>Chooses which version of the pod scripts the pods should run, and adds it to the extras.</summary>
    static TemplateExtras WithScripts(ClusterView view, TemplateExtras extras)
    {
        var scripts = ScriptState.Of(view);
        var stamp = PodTemplates.StampOf(SharedTemplateOf(view, extras).Metadata)!;
        var number = scripts.Choose(set => scripts.PodsAndTemplates.Any(made =>
            PodTemplates.StampOf(made) == PodTemplates.WithScriptSet(stamp, set)));
        return extras with { ScriptSet = number };
    }

    /// <summary>
    /// Returns the hash (stamp) that the desired pod template would have with these resources, ignoring script
    /// versions.
    /// </summary>
    public string StampWith(ShardRollout shard, V1ResourceRequirements? resources)
    {
        var restart = RestartOf(shard.SharedTemplate.Metadata);
        if (_resizedStamps.TryGetValue((restart, resources), out var known))
        {
            return known;
        }

        var (cluster, extras) = (_view.Observation.Cluster, Extras(_view, restart));
        var other = cluster with { Spec = cluster.Spec with { Resources = resources! } };
        var amounts = JsonSerializer.Serialize(other.Spec.Resources, KubernetesJson.Default.V1ResourceRequirements);
        return _resizedStamps[(restart, resources)] = _view.Cache.GetOrCompute(
            $"{nameof(StampWith)} {amounts}",
            extras,
            () => PodTemplates.StampOf(PodTemplates.Build(other, 0, extras).Metadata)!);
    }

    /// <summary>Whether a pod with this template hash is ready and serving, so others with it will work too.</summary>
    public bool IsProven(string? stamp) =>
        SupportedMembersWithStamp(stamp).Any(member => ServerHealth.IsFullyReady(_view, member));

    /// <summary>
    /// Whether a server of the template with this stamp responds. It need not be ready: after a full outage, no server
    /// is ready until most are back.
    /// </summary>
    public bool HasStarted(string? stamp) => SupportedMembersWithStamp(stamp).Any();

    /// <summary>
    /// Returns the servers which show that a shard's pods start with the desired template. A pod that was resized in
    /// place does not show that a new one finds a node, so it counts only if all pods of the shard were resized.
    /// </summary>
    public IEnumerable<Member> FindWitnesses(ShardRollout shard)
    {
        var needsNoNewPod = shard is { Outdated: [], LacksPods: false } && shard.Pods.All(ResizeAnnotation.IsOn);
        return SupportedMembersWithStamp(shard.Stamp).Where(one => needsNoNewPod || !ResizeAnnotation.IsOn(one.Pod));
    }

    /// <summary>Returns the servers whose pods were created from the template with this hash.</summary>
    public IEnumerable<Member> MembersWithStamp(string? stamp) => _byStamp[stamp];

    /// <summary>
    /// Returns the servers whose pods have this template hash, except those of an unsupported version.
    /// </summary>
    IEnumerable<Member> SupportedMembersWithStamp(string? stamp) => MembersWithStamp(stamp).Where(member =>
        stamp is not null && member.Version?.IsSupported != false);

    /// <summary>
    /// Returns the template for a shard that has no StatefulSet: the desired one if it works somewhere, else the newest
    /// that does. So a bad image keeps no shard from being recreated.
    /// </summary>
    public V1PodTemplateSpec TemplateForNewShard(int shard)
    {
        var cluster = _view.Observation.Cluster;
        var wanted = TemplateOf(cluster, shard);
        if (IsProven(PodTemplates.StampOf(wanted.Metadata)))
        {
            return wanted;
        }

        var proven = Shards
            .Where(other => IsProven(other.LiveStamp))
            .Where(other => (VolumeClaims.TemplateOf(other.Set) is null) == (cluster.Spec.Storage is null))
            .OrderByDescending(other => other.IsTemplateCurrent)
            .FirstOrDefault();
        if (proven is null)
        {
            return wanted;
        }

        // Prefer to build the working pod template from the spec. The copy in a cached StatefulSet lacks the fields
        // that the operator's Kubernetes model classes do not declare.
        return PodTemplates.ForShard(
            proven.IsTemplateCurrent ? proven.SharedTemplate : proven.Set.Spec!.Template, shard);
    }

    /// <summary>
    /// Builds a shard's pod template from the given cluster's spec. Inputs outside the spec, such as the TLS mode and
    /// the script version, are those currently desired.
    /// </summary>
    public V1PodTemplateSpec TemplateOf(RedisCluster other, int shard) =>
        PodTemplates.Build(other, shard, WithScripts(_view, Extras(_view, RestartOf(other.Metadata))));

    static TemplateExtras Extras(ClusterView view, string? restart) =>
        new(restart, ConfigState.Of(view).StartupOnlyLines)
        {
            IsTlsOnly = TlsState.Of(view).IsTlsOnly,
            Modules = ModuleState.Of(view).Lines,
            OmitsRunAsUser = OmitsRunAsUser(view),
            ServersUid = view.Observation.ServersUid,
            ExporterRotations =
                SystemLogin.Read(view.Observation.CredentialsSecret, Credentials.ExporterUser)?.Rotations ?? 0,
        };

    /// <summary>
    /// Whether pods omit runAsUser, so that OpenShift assigns the user ID. A cluster whose pods already run with the
    /// operator's default user ID keeps it, so that no pod restarts.
    /// </summary>
    static bool OmitsRunAsUser(ClusterView view)
    {
        var (seen, sets) = (view.Observation, view.Observation.Objects.StatefulSets);
        var wasOmitted = ScriptState.Of(view).PodsAndTemplates.Any(PodAnnotations.OmitsRunAsUser.Read);
        return (wasOmitted || (seen.Environment is { IsOpenShift: true } && !HasRunAsDefaultUser()))
            && !PodTemplates.SetsRunAsUser(view.Spec);

        bool HasRunAsDefaultUser() => (seen.Pods.Count > 0 || seen.WasFormed)
            && sets.All(set => set.Spec?.Template.Spec?.SecurityContext?.RunAsUser == RedisPod.UserId);
    }

    static string? RestartOf(V1ObjectMeta? metadata) => RedisClusterAnnotations.Restart.Read(metadata);
}
