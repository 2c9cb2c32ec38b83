namespace Slotwise.Kubernetes.Models;

/// <summary>A pod template that a StatefulSet has or had. Kubernetes keeps those of its pods, and ten more.</summary>
[KubernetesEntity(Group = "apps", ApiVersion = "v1", Kind = "ControllerRevision", PluralName = "controllerrevisions")]
public sealed record V1ControllerRevision
    : KubernetesObject<V1ControllerRevision>, IKubernetesObject<V1ControllerRevision>
{
    public static JsonTypeInfo<V1ControllerRevision> JsonTypeInfo => KubernetesJson.Default.V1ControllerRevision;

    /// <summary>The position in the StatefulSet's history of pod templates. A higher number is more recent.</summary>
    public long Revision { get; init; }

    public StatefulSetPatch? Data { get; init; }
}

/// <summary>The strategic merge patch that gives a StatefulSet the revision's template.</summary>
public sealed record StatefulSetPatch(StatefulSetPatchSpec? Spec);

public sealed record StatefulSetPatchSpec(V1PodTemplateSpec? Template);
