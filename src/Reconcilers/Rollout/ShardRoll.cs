using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>What the pods of a shard were made from, and what they should be made from.</summary>
/// <param name="Shard">The index of the shard.</param>
/// <param name="Set">Its StatefulSet.</param>
/// <param name="Stamps">Compares the templates of pods and StatefulSets.</param>
/// <param name="Pattern">The wanted template, except for the shard that its labels name. All shards share it.</param>
/// <param name="Own">The wanted template itself. A large one is costly, so it is built only for a step.</param>
/// <param name="IsTemplateCurrent">Whether the StatefulSet has that template.</param>
/// <param name="Pods">The pods that exist, without those above <c>replicasPerShard</c>, by ordinal.</param>
/// <param name="LacksPods">Whether one of its pods does not exist.</param>
public sealed record ShardRoll(
    int Shard,
    V1StatefulSet Set,
    TemplateStamps Stamps,
    V1PodTemplateSpec Pattern,
    Lazy<V1PodTemplateSpec> Own,
    bool IsTemplateCurrent,
    IReadOnlyList<PodObservation> Pods,
    bool LacksPods)
{
    /// <summary>Pods whose servers have loaded a removed module to read their volumes. They are outdated too.</summary>
    public IReadOnlyList<PodObservation> WithLeftoverModules { get; init; } = [];

    /// <summary>Pods that are to be given up with their volumes. They are outdated too.</summary>
    public IReadOnlyList<Renewal> Renewals { get; init; } = [];

    /// <summary>Why the StatefulSet has to be recreated before a pod gets a new volume; null if it need not.</summary>
    public string? SetChange { get; init; }

    /// <summary>The pod template that the spec asks for.</summary>
    public V1PodTemplateSpec Template => Own.Value;

    /// <summary>The stamp of the template that the spec asks for.</summary>
    public string? Stamp { get; } = Stamps.Of(Pattern.Metadata);

    /// <summary>The stamp of the template that the StatefulSet has.</summary>
    public string? LiveStamp => Stamps.Of(Set.Spec?.Template.Metadata);

    /// <summary>The pods that are to be replaced, by ordinal.</summary>
    public IReadOnlyList<PodObservation> Outdated =>
        field ??= [.. Pods.Where(pod => !IsCurrent(pod) || RenewalOf(pod) is not null)];

    /// <summary>Whether its template or a pod is to be replaced.</summary>
    public bool IsDue => !IsTemplateCurrent || SetChange is not null || Outdated.Count > 0;

    /// <summary>Whether its template was replaced and some of its pods were not.</summary>
    public bool IsRolling => IsTemplateCurrent && SetChange is null && Outdated.Count > 0;

    /// <summary>The same for any template, also one that the spec has taken back since.</summary>
    public bool HasBegun => Pods.Any(pod => Stamps.Of(pod.Pod.Metadata) != LiveStamp);

    /// <summary>
    /// Whether the StatefulSet controller has seen the template. Before that it may make another pod from the old one.
    /// </summary>
    public bool IsTemplateObserved => Set.Status?.ObservedGeneration >= Set.Metadata.Generation;

    /// <summary>
    /// By the stamp on the pod itself. The StatefulSet only says what the next pod will be made from.
    /// </summary>
    public bool IsCurrent(PodObservation pod) =>
        Stamps.Of(pod.Pod.Metadata) == Stamp && !WithLeftoverModules.Contains(pod)
        && (ResizeNote.Of(pod)?.Wanted is null || PodResize.Fits(pod, Pattern));

    /// <summary>Why its pods are replaced, for people.</summary>
    public string Reason => SetChange ?? (IsTemplateCurrent
        ? Renewals.FirstOrDefault(renewal => renewal.Cause != DeletionCause.Storage)?.Reason
            ?? ShardNotes.Update.Read(Set)
            ?? RollReason.Unknown
        : RollReason.Describe(DiskRequest.Without(Set.Spec!.Template, Pattern), Pattern));

    /// <summary>Whether the pod's server answers, or has ever been recorded as a member.</summary>
    public bool HasServed(PodObservation pod) =>
        pod.Server is not null || MemberNote.ReadAll(Set).Any(note => note.PodUid == pod.Uid);

    public Renewal? RenewalOf(PodObservation pod) => Renewals.FirstOrDefault(renewal => renewal.Pod.Uid == pod.Uid);
}

/// <summary>Why pods are replaced, in a few words for people.</summary>
public static class RollReason
{
    /// <summary>For a difference that has no better name, or that was not noted.</summary>
    public const string Unknown = "pod template";

    /// <summary>What differs between two templates.</summary>
    public static string Describe(V1PodTemplateSpec live, V1PodTemplateSpec wanted)
    {
        var before = PodTemplates.RedisOf(live);
        var after = PodTemplates.RedisOf(wanted);
        var reasons = new List<string>();
        if (before?.Image != after?.Image)
        {
            reasons.Add($"image {before?.Image} -> {after?.Image}");
        }

        if (!IsSame(before?.Resources, after?.Resources, KubernetesJson.Default.V1ResourceRequirements))
        {
            reasons.Add("resources");
        }

        if (ModuleLines.Of(live.Spec) != ModuleLines.Of(wanted.Spec))
        {
            reasons.Add("modules");
        }

        var oldLines = FixedConfig.Parse(live);
        var newLines = FixedConfig.Parse(wanted);
        var changedLines = oldLines.Except(newLines).Concat(newLines.Except(oldLines));
        var directives = changedLines.Select(directive => directive.Name).Distinct().ToList();
        if (directives.Count > 0)
        {
            reasons.Add($"configuration ({string.Join(", ", directives)})");
        }

        if (DescribeExporter(ExporterSidecar.Of(live), ExporterSidecar.Of(wanted)) is { } exporter)
        {
            reasons.Add(exporter);
        }

        if (ExporterSidecar.ReplacementsOf(live.Metadata) < ExporterSidecar.ReplacementsOf(wanted.Metadata))
        {
            reasons.Add("the exporter's new password");
        }

        if (Restart(live) != Restart(wanted))
        {
            reasons.Add("restart as requested");
        }

        if (PodTemplates.ScriptSetOf(live.Metadata) < PodTemplates.ScriptSetOf(wanted.Metadata))
        {
            reasons.Add("the operator's new scripts");
        }

        return reasons.Count == 0 ? Unknown : string.Join(", ", reasons);
    }

    static string? DescribeExporter(V1Container? before, V1Container? after) => (before, after) switch
    {
        (null, null) => null,
        (null, _) => "exporter added",
        (_, null) => "exporter removed",
        _ when before.Image != after.Image => $"exporter image {before.Image} -> {after.Image}",
        _ when !(before.Ports ?? []).SequenceEqual(after.Ports ?? []) => "exporter port",
        _ when !IsSame(before.Resources, after.Resources, KubernetesJson.Default.V1ResourceRequirements) =>
            "exporter resources",
        _ => null,
    };

    static string? Restart(V1PodTemplateSpec template) => RedisClusterAnnotations.Restart.Read(template.Metadata);

    static bool IsSame<T>(T? one, T? other, JsonTypeInfo<T> type)
        where T : class, new()
    {
        var left = JsonSerializer.SerializeToNode(one ?? new T(), type);
        var right = JsonSerializer.SerializeToNode(other ?? new T(), type);
        return DesiredState.IsSatisfiedBy(left, right) && DesiredState.IsSatisfiedBy(right, left);
    }
}
