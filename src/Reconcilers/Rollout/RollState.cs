using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Which pods and templates are not yet what the spec asks for, shard by shard. The rules decide what to do about it.
/// </summary>
public sealed class RollState
{
    readonly ClusterView _view;

    RollState(ClusterView view, TemplateStamps stamps, IReadOnlyList<ShardRoll> shards)
    {
        _view = view;
        Stamps = stamps;
        Shards = shards;
    }

    /// <summary>Compares the templates of pods and StatefulSets.</summary>
    public TemplateStamps Stamps { get; }

    /// <summary>The wanted shards that have a StatefulSet, by index.</summary>
    public IReadOnlyList<ShardRoll> Shards { get; }

    /// <summary>How many pods are still to be replaced.</summary>
    public int PodsLeft => Shards.Sum(shard => shard.Outdated.Count);

    /// <summary>Why pods are replaced; null when nothing is due.</summary>
    public string? Reason => Shards.FirstOrDefault(shard => shard.IsDue)?.Reason;

    public static RollState Of(ClusterView view) => view.GetOrDerive(nameof(RollState), Compute);

    static RollState Compute(ClusterView view)
    {
        var stamps = new TemplateStamps(view.Observation.Objects.StatefulSets.Where(view.IsOurs));
        return new RollState(view, stamps,
        [
            .. from shard in Enumerable.Range(0, view.Spec.Shards)
               let set = view.StatefulSet(shard)
               where set is { Metadata.DeletionTimestamp: null, Spec: not null }
               select OfShard(view, stamps, shard, set),
        ]);
    }

    static ShardRoll OfShard(ClusterView view, TemplateStamps stamps, int shard, V1StatefulSet set)
    {
        var cluster = view.Observation.Cluster;
        var live = set.Spec!.Template;
        var template = live;
        var isCurrent = true;
        if (InvalidSpec.Of(view).Count == 0)
        {
            // Taking the annotation off asks for no other restart, so the template keeps its last value.
            var restart = RestartOf(cluster.Metadata) ?? RestartOf(live.Metadata);
            var extras = Extras(view, restart);
            (template, var former) = view.Lasting.GetOrDerive(
                $"{nameof(PodTemplates)} {set.Metadata.Name}",
                extras,
                () => (PodTemplates.Build(cluster, shard, extras), PodTemplates.FirstReleaseStampFor(cluster, extras)));
            stamps.Learn(former, PodTemplates.StampOf(template.Metadata)!);
            template = WithScripts(view, stamps, shard, extras, template);
            isCurrent = stamps.Of(live.Metadata) == stamps.Of(template.Metadata) && !SeenTemplate.IsChanged(view, set);
        }

        var wanted = view.Spec.NodesPerShard;
        var pods = view.Observation.Pods.Where(pod => pod.Shard == shard && pod.Ordinal < wanted).ToList();
        var lacksPods = pods.Count < Math.Min(wanted, set.Spec.Replicas ?? 1);
        return new ShardRoll(shard, set, stamps, template, isCurrent, pods, lacksPods);
    }

    /// <summary>The template with the scripts that its pods are to run.</summary>
    static V1PodTemplateSpec WithScripts(
        ClusterView view, TemplateStamps stamps, int shard, TemplateExtras extras, V1PodTemplateSpec plain)
    {
        var scripts = ScriptState.Of(view);
        var stamp = PodTemplates.StampOf(plain.Metadata)!;
        var number = scripts.Choose(number =>
            scripts.PodsAndTemplates.Any(made => stamps.Of(made) == PodTemplates.WithScriptSet(stamp, number)));
        var chosen = extras with { ScriptSet = number };
        return number == 0 ? plain : view.Lasting.GetOrDerive(
            string.Create(CultureInfo.InvariantCulture, $"{nameof(WithScripts)} {shard}"),
            chosen,
            () => PodTemplates.Build(view.Observation.Cluster, shard, chosen));
    }

    /// <summary>Whether a pod of the template with this stamp works. Others will, too.</summary>
    public bool IsProven(string? stamp) =>
        RunningFrom(stamp).Any(member => NodeHealth.IsWhole(_view, member));

    /// <summary>
    /// Whether a server of the template with this stamp answers. It may not be ready: after an outage of the whole
    /// cluster none is before most are back.
    /// </summary>
    public bool HasStarted(string? stamp) => RunningFrom(stamp).Any();

    /// <summary>The servers that were made from the template with this stamp, and that this operator knows.</summary>
    IEnumerable<Member> RunningFrom(string? stamp) => _view.Members.Where(member =>
        stamp is not null
        && Stamps.Of(member.Pod.Pod.Metadata) == stamp
        && ServerVersion.Of(member.Server.Info)?.IsSupported != false);

    /// <summary>
    /// The template for a shard that has no StatefulSet: the wanted one if it works somewhere, else the newest that
    /// does. A bad image then keeps no shard from coming back.
    /// </summary>
    public V1PodTemplateSpec TemplateForNew(int shard)
    {
        var cluster = _view.Observation.Cluster;
        var extras = Extras(_view, RestartOf(cluster.Metadata));
        var wanted = WithScripts(_view, Stamps, shard, extras, PodTemplates.Build(cluster, shard, extras));
        if (IsProven(PodTemplates.StampOf(wanted.Metadata)))
        {
            return wanted;
        }

        var proven = Shards
            .Where(other => IsProven(other.LiveStamp))
            .OrderByDescending(other => other.IsTemplateCurrent)
            .FirstOrDefault();
        if (proven is null)
        {
            return wanted;
        }

        // A template made from the spec is complete. A live one has lost whatever the models do not know.
        return PodTemplates.ForShard(proven.IsTemplateCurrent ? proven.Template : proven.Set.Spec!.Template, shard);
    }

    static TemplateExtras Extras(ClusterView view, string? restart) =>
        new(restart, ConfigState.Of(view).FixedLines)
        {
            IsOnlyTls = TlsState.Of(view).IsOnly,
            ServersUid = view.Observation.ServersUid,
        };

    static string? RestartOf(V1ObjectMeta? metadata) =>
        metadata?.Annotations?.GetValueOrDefault(RedisClusterAnnotations.Restart);
}
