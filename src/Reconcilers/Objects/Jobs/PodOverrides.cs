namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Applies the user's annotations, environment and scheduling to the pod of a Job, or of the follower that copies
/// another Redis.
/// </summary>
static class PodOverrides
{
    /// <summary>
    /// Builds the pod template. The user's variables go only to the main container, as the loader sidecar runs commands
    /// from untrusted files.
    /// </summary>
    public static V1PodTemplateSpec Apply(
        RedisClusterSpec? spec, IPodSettings given, IReadOnlyDictionary<string, string> labels, V1PodSpec pod)
    {
        var main = pod.Containers[0];
        var variables = (given.Env ?? []).Where(one => one.Name != JobTask.Variable).Select(VariableOf).ToList();
        var own = main.Env!.ExceptBy(variables.Select(one => one.Name), one => one.Name);
        var scheduling = given.Scheduling;
        return new V1PodTemplateSpec
        {
            Metadata = new V1ObjectMeta { Labels = labels, Annotations = given.PodAnnotations }.WithCommon(spec),
            Spec = pod with
            {
                Containers = [main with { Env = [.. own, .. variables] }, .. pod.Containers.Skip(1)],
                NodeSelector = scheduling?.NodeSelector ?? pod.NodeSelector,
                Tolerations =
                    scheduling?.Tolerations is { } more ? [.. more, .. pod.Tolerations ?? []] : pod.Tolerations,
                Affinity = scheduling?.NodeRequirements is [_, ..] requirements ? AffinityOf(requirements) : null,
                PriorityClassName = scheduling?.PriorityClassName ?? pod.PriorityClassName,
            },
        };
    }

    static V1Affinity AffinityOf(IReadOnlyList<V1NodeSelectorRequirement> requirements)
    {
        var nodes = new V1NodeSelector { NodeSelectorTerms = [new() { MatchExpressions = requirements }] };
        return new V1Affinity { NodeAffinity = new() { RequiredDuringSchedulingIgnoredDuringExecution = nodes } };
    }

    static V1EnvVar VariableOf(PodVariable given) => new()
    {
        Name = given.Name,
        Value = given.Value,
        ValueFrom = given.ValueFrom is { } source
            ? new(ConfigMapKeyRef: source.ConfigMapKeyRef, SecretKeyRef: source.SecretKeyRef)
            : null,
    };
}
