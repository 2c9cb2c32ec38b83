using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Access;

/// <summary>Applies the Service of one external route. A refusal names the pod and the remedy.</summary>
/// <param name="Target">What the Service leads to, for messages.</param>
/// <param name="ClusterUid">The cluster that must control the Service if it exists.</param>
public sealed record ApplyExternalService(V1Service Desired, string Target, string ClusterUid) : IObjectStep
{
    /// <summary>Runs after the reconcile's other steps, so that no repair of a server waits for it.</summary>
    public int Stage => Stages.Last;

    public StepLabel Label => new("apply-external-service", Desired.Metadata.Name);

    public string Description => $"apply Service {Desired.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        try
        {
            return await new ApplyObject<V1Service>(Desired, ClusterUid).ExecuteAsync(api, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsInvalid || ServiceRefusals.RemedyFor(e) is not null)
        {
            var port = Desired.Spec!.Ports![0].NodePort;
            var outcome = port is not null && e.Message.Contains("already allocated", StringComparison.Ordinal)
                ? StepOutcome.Refused(
                    $"node port {port} for {Target} is taken: delete the Service that has it "
                    + $"(kubectl get services -A | grep :{port}/), or change spec.access.firstNodePort",
                    "NodePortTaken")
                : StepOutcome.Refused(
                    $"the Service for {Target} was refused ({e.Message}): {Remedy(e)}", "ServiceRefused");
            return outcome with { RetriesEveryReconcile = true };
        }
    }

    public void Project(ProjectedCluster cluster)
    {
        // For a forecast, simulate that Kubernetes gives a new Service a unique node port and load balancer hostname.
        var (name, port) = (Desired.Metadata.Name!, Desired.Spec!.Ports![0]);
        var before = cluster.Objects.Find<V1Service>(name);
        var nodePort = port.NodePort ?? before?.Spec?.Ports?[0].NodePort ?? (int?)port.TargetPort?.Number;
        var status = new V1ServiceStatus(new([new(Hostname: Routes.BalancerOf(before) ?? name)]));
        cluster.Objects.Apply(Desired);
        cluster.Objects.Change<V1Service>(name, live =>
            live with { Spec = live.Spec! with { Ports = [port with { NodePort = nodePort }] }, Status = status });
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsApply(view, Desired) with { Reason = "spec.access" }];

    string Remedy(KubernetesApiException e) =>
        ServiceRefusals.RemedyFor(e) is { } remedy ? remedy
        : e.Message.Contains("nodePort", StringComparison.Ordinal) ? "correct spec.access.firstNodePort"
        : e.Message.Contains("may not change", StringComparison.Ordinal)
            ? $"delete Service {Desired.Metadata.Name} to get a new one, with a new address"
            : "correct that field in spec.access";
}
