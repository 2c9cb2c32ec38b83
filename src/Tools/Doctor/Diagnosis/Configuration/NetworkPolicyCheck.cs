namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that the cluster's NetworkPolicy does not override a default deny: policies are additive.</summary>
static class NetworkPolicyCheck
{
    const string Name = "network";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var (view, given) = (exam.View, exam.View.Spec.NetworkPolicy);
        (string Field, string Target, bool IsOpen)[] lists =
        [
            ("clients", "servers", given?.Clients is null),
            ("metrics", "exporters", given?.Metrics is null && view.Spec.Metrics is { Enabled: true }),
        ];
        return from policy in exam.Policies.Where(policy => Denies(exam, policy)).Take(1)
               from list in lists
               where list.IsOpen
               select new Finding(
                   Urgency.Warning,
                   Name,
                   $"NetworkPolicy {policy.Metadata.Name} denies by default, but "
                   + $"{ClusterNames.NetworkPolicy(view.Observation.Key.Name)} admits everybody to the {list.Target}",
                   $"name who may connect in spec.networkPolicy.{list.Field}, or set it to [] to leave that to your "
                   + "policies");
    }

    /// <summary>
    /// Whether a policy denies by default. One that only opens more ports, as for a sidecar, does not.
    /// </summary>
    static bool Denies(Examination exam, V1NetworkPolicy policy) =>
        !exam.View.IsOurs(policy)
        && policy.Spec is { } spec
        && spec.PolicyTypes?.Contains("Ingress") != false
        && exam.View.Observation.Pods.Any(pod => LabelSelectors.Selects(spec.PodSelector, pod.Pod.Metadata.Labels))
        && (spec.Ingress is null or [] || spec.Ingress.Any(LimitsClients));

    static bool LimitsClients(V1NetworkPolicyIngressRule rule) => rule.FromProperty is [_, ..]
        && (rule.Ports is null or []
            || rule.Ports.Any(port => port.Port?.Number is ClusterPorts.Data or ClusterPorts.Tls));
}
