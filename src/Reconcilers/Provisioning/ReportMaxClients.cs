using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>Reports servers that have reached <c>maxclients</c>. The operator's connection may still work.</summary>
public static class ReportMaxClients
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from pod in view.Observation.Pods
           where IsAtMaxClients(pod)
           select new Refusal(
               "TooManyClients",
               $"{pod.Name} has reached maxclients, and refuses new connections: find the client that does not close "
               + "its connections, or raise spec.config.maxclients"),
    ]);

    static bool IsAtMaxClients(PodObservation pod) => pod.Server?.Info is { } info
        ? info.MaxClients > 0 && info.Connections + info.ConnectedReplicas >= info.MaxClients
        : pod.WhyNoAnswer?.Contains("max number of clients", StringComparison.Ordinal) == true;
}
