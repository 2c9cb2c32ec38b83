namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// What releases changed in the pod template. An upgrade of the operator restarts no pod (law 11), so a template is
/// stamped as its first version: pods and StatefulSets of all versions carry the same stamp for the same spec, and
/// count as current. A pod gets the newest version when it is replaced for another reason. A change of the template
/// needs an entry in <see cref="Undo"/> that restores the version before it.
/// </summary>
public static class TemplateVersions
{
    /// <summary>From the newest version back to the first: each entry makes the version before it.</summary>
    static readonly Func<V1PodTemplateSpec, V1PodTemplateSpec>[] Undo = [ToVersion2, ToVersion1];

    /// <summary>
    /// The newest template as the first release makes it, without fields that the models do not know.
    /// </summary>
    public static V1PodTemplateSpec ToFirstVersion(V1PodTemplateSpec newest) =>
        Undo.Aggregate(newest with { Whole = null }, (template, undo) => undo(template));

    /// <summary>Version 3 spreads the whole cluster over the zones.</summary>
    static V1PodTemplateSpec ToVersion2(V1PodTemplateSpec template) =>
        template with { Spec = ZoneSpread.RemoveFrom(template.Spec!) };

    /// <summary>Version 2 starts fewer programs for its probes, and names the directories that may be lost.</summary>
    static V1PodTemplateSpec ToVersion1(V1PodTemplateSpec template) =>
        WithRedis(WithoutAnnotation(template, PodTemplates.EvictableVolumes), redis => redis with
        {
            StartupProbe = Probe("startup", periodSeconds: 1, failureThreshold: 86400),
            ReadinessProbe = Probe("readiness", periodSeconds: 5, failureThreshold: 2),
            LivenessProbe = Probe("liveness", periodSeconds: 10, failureThreshold: 6),
        });

    static V1PodTemplateSpec WithRedis(V1PodTemplateSpec template, Func<V1Container, V1Container> change)
    {
        var containers = template.Spec!.Containers.Select(container =>
            container.Name == ClusterNames.RedisContainer ? change(container) : container);
        return template with { Spec = template.Spec with { Containers = [.. containers] } };
    }

    static V1PodTemplateSpec WithoutAnnotation(V1PodTemplateSpec template, string name)
    {
        var left = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in template.Metadata!.Annotations!.Where(annotation => annotation.Key != name))
        {
            left[key] = value;
        }

        return template with { Metadata = template.Metadata with { Annotations = left.Count == 0 ? null : left } };
    }

    static V1Probe Probe(string question, int periodSeconds, int failureThreshold) => new()
    {
        Exec = new V1ExecAction { Command = ["/bin/sh", "/etc/slotwise/config/probe.sh", question] },
        PeriodSeconds = periodSeconds,
        TimeoutSeconds = 5,
        FailureThreshold = failureThreshold,
    };
}
