namespace Slotwise.Entities;

/// <summary>What a user adds to the pod of a Job or of a follower.</summary>
public interface IPodSettings
{
    IReadOnlyDictionary<string, string>? PodAnnotations { get; }

    IReadOnlyList<PodVariable>? Env { get; }

    PodPlacement? Scheduling { get; }
}

/// <summary>An environment variable. Set value or valueFrom.</summary>
public sealed record PodVariable
{
    /// <summary>The variable's name.</summary>
    [StringLength(253, MinimumLength = 1)]
    public required string Name { get; init; }

    /// <summary>The value. Kubernetes expands $(NAME) references to earlier variables.</summary>
    [StringLength(8192)]
    public string? Value { get; init; }

    /// <summary>The source of the value. Set secretKeyRef or configMapKeyRef.</summary>
    public PodVariableSource? ValueFrom { get; init; }
}

/// <summary>The source of a variable's value.</summary>
public sealed record PodVariableSource
{
    /// <summary>A key of a Secret.</summary>
    public V1KeySelector? SecretKeyRef { get; init; }

    /// <summary>A key of a ConfigMap.</summary>
    public V1KeySelector? ConfigMapKeyRef { get; init; }
}

/// <summary>Where the pod of a Job or of a follower may run.</summary>
public sealed record PodPlacement
{
    /// <summary>Labels that the node must have. Defaults to those of spec.scheduling; {} allows any node.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? NodeSelector { get; init; }

    /// <summary>Tolerations, in addition to those of spec.scheduling.</summary>
    [MaxEntries(64)]
    public IReadOnlyList<V1Toleration>? Tolerations { get; init; }

    /// <summary>Requirements on node labels, like the matchExpressions of a required node affinity.</summary>
    [MaxEntries(16)]
    public IReadOnlyList<V1NodeSelectorRequirement>? NodeRequirements { get; init; }

    /// <summary>
    /// The pod's priority class. Defaults to that of spec.scheduling for a follower, and to none for a Job.
    /// </summary>
    [StringLength(253)]
    public string? PriorityClassName { get; init; }
}
