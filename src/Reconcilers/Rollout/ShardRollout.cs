using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>The update state of a shard: the templates that its pods have, and the one they should have.</summary>
/// <param name="SharedTemplate">The desired template with shard 0's labels. All shards share this instance.</param>
/// <param name="LazyTemplate">This shard's desired template. It is costly, so it is built only for a step.</param>
/// <param name="IsTemplateCurrent">Whether the StatefulSet has the desired template.</param>
/// <param name="Pods">The pods that exist, without those above <c>replicasPerShard</c>, by ordinal.</param>
public sealed record ShardRollout(
    int Shard,
    V1StatefulSet Set,
    V1PodTemplateSpec SharedTemplate,
    Lazy<V1PodTemplateSpec> LazyTemplate,
    bool IsTemplateCurrent,
    IReadOnlyList<PodObservation> Pods,
    bool LacksPods)
{
    /// <summary>Pods that loaded a removed module in order to read their volumes. They count as outdated.</summary>
    public IReadOnlyList<PodObservation> WithLeftoverModules { get; init; } = [];

    /// <summary>Pods that are to be replaced together with their volumes. They count as outdated.</summary>
    public IReadOnlyList<VolumeReplacement> VolumeReplacements { get; init; } = [];

    /// <summary>Why the StatefulSet has to be recreated before a pod gets a new volume; null if it need not.</summary>
    public string? RecreateReason { get; init; }

    /// <summary>The pod template that the spec asks for.</summary>
    public V1PodTemplateSpec Template => LazyTemplate.Value;

    /// <summary>The hash (stamp) of the pod template that the spec asks for.</summary>
    public string? Stamp { get; } = PodTemplates.StampOf(SharedTemplate.Metadata);

    /// <summary>The hash (stamp) of the pod template that the StatefulSet has.</summary>
    public string? LiveStamp => PodTemplates.StampOf(Set.Spec?.Template.Metadata);

    /// <summary>The pods that are to be replaced, by ordinal.</summary>
    public IReadOnlyList<PodObservation> Outdated =>
        field ??= [.. Pods.Where(pod => !IsCurrent(pod) || VolumeReplacementOf(pod) is not null)];

    /// <summary>Whether the shard's StatefulSet, its template or any of its pods needs to be replaced.</summary>
    public bool NeedsUpdate => !IsTemplateCurrent || RecreateReason is not null || Outdated.Count > 0;

    /// <summary>Whether a shard is in mid-update: its StatefulSet has the new template, but not all pods.</summary>
    public bool IsRolling => IsTemplateCurrent && RecreateReason is null && Outdated.Count > 0;

    /// <summary>
    /// Whether a shard's rolling update has begun: a pod differs from the StatefulSet's template, even if the spec has
    /// since been reverted.
    /// </summary>
    public bool HasBegun => Pods.Any(pod => PodTemplates.StampOf(pod.Pod.Metadata) != LiveStamp);

    /// <summary>Whether the StatefulSet controller has seen the template, and so no longer uses the old one.</summary>
    public bool IsTemplateObserved => Set.Status?.ObservedGeneration >= Set.Metadata.Generation;

    /// <summary>
    /// Whether a pod is up to date, by the template hash that it carries. Its StatefulSet's template describes only
    /// future pods.
    /// </summary>
    public bool IsCurrent(PodObservation pod) =>
        PodTemplates.StampOf(pod.Pod.Metadata) == Stamp && !WithLeftoverModules.Contains(pod)
        && (ResizeAnnotation.Of(pod)?.TargetStamp is null || PodResize.HasResourcesOf(pod, SharedTemplate));

    /// <summary>Whether a pod was created before the update, even if a resize in place has made it current.</summary>
    public bool PredatesUpdate(PodObservation pod) =>
        !IsCurrent(pod) || (ResizeAnnotation.IsOn(pod) && ShardAnnotations.WorkingTemplate.IsOn(Set));

    /// <summary>The human-readable reason why the shard's pods are replaced.</summary>
    public string Reason => RecreateReason ?? (IsTemplateCurrent
        ? VolumeReplacements.FirstOrDefault(replacement => replacement.Cause != DeletionCause.Storage)?.Reason
            ?? ShardAnnotations.UpdateReason.Read(Set)
            ?? RolloutReason.Unknown
        : RolloutReason.Describe(DiskRequest.Without(Set.Spec!.Template, SharedTemplate), SharedTemplate));

    /// <summary>Whether the shard never had slots: its <c>members</c> annotation would list any slot owner.</summary>
    public bool NeverHadSlots => MemberAnnotation.ReadAll(Set).Count == 0;

    /// <summary>Whether the pod's server responds, or has ever been recorded as a member.</summary>
    public bool HasServed(PodObservation pod) =>
        pod.Server is not null || MemberAnnotation.ReadAll(Set).Any(annotation => annotation.PodUid == pod.Uid);

    public VolumeReplacement? VolumeReplacementOf(PodObservation pod) =>
        VolumeReplacements.FirstOrDefault(replacement => replacement.Pod.Uid == pod.Uid);
}

/// <summary>Describes in a few words why pods are replaced, for events and the status.</summary>
public static class RolloutReason
{
    /// <summary>The reason that the status gives for a rolling update if no more specific one is known.</summary>
    public const string Unknown = "pod template";

    /// <summary>Lists what differs between two templates, such as the image or the resources.</summary>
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

        if (ModuleVariable.Of(live.Spec) != ModuleVariable.Of(wanted.Spec))
        {
            reasons.Add("modules");
        }

        var oldLines = StartupConfig.Parse(live);
        var newLines = StartupConfig.Parse(wanted);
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

        if (ExporterSidecar.RotationsOf(live.Metadata) < ExporterSidecar.RotationsOf(wanted.Metadata))
        {
            reasons.Add("the exporter's new password");
        }

        if (Restart(live) != Restart(wanted))
        {
            reasons.Add("restart as requested");
        }

        if (PodAnnotations.Format.Read(live.Metadata) != PodAnnotations.Format.Read(wanted.Metadata))
        {
            reasons.Add("the operator's upgrade");
        }
        else if (PodTemplates.ScriptSetOf(live.Metadata) < PodTemplates.ScriptSetOf(wanted.Metadata))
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
