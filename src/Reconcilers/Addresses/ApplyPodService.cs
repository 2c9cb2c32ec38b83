using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>Applies the Service of one pod. If the API server rejects it, the outcome names the remedy.</summary>
/// <param name="Desired">The Service.</param>
/// <param name="ClusterUid">The cluster that must control the Service if it exists.</param>
public sealed record ApplyPodService(V1Service Desired, string ClusterUid) : IObjectStep
{
    /// <summary>
    /// The delay before a per-pod Service that the API server rejected is applied again. Hundreds may be rejected, and
    /// reconciles can be milliseconds apart.
    /// </summary>
    static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The cluster IP that the pod's Service had before it was deleted. Clients know it, so the recreated Service gets
    /// it again if it is still free.
    /// </summary>
    public string? FormerAddress { get; init; }

    /// <summary>
    /// Runs after the reconcile's other steps, so that no repair waits for it, and so that the cluster's two main
    /// Services come first under a ResourceQuota.
    /// </summary>
    public int Stage => Stages.Last;

    public StepLabel Label => new("apply-pod-service", Desired.Metadata.Name);

    public string Description => $"apply Service {Desired.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        try
        {
            var service = Desired with { Spec = Desired.Spec! with { ClusterIP = FormerAddress } };
            return await new ApplyObject<V1Service>(service, ClusterUid).ExecuteAsync(api, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsInvalid && FormerAddress is not null)
        {
            return await (this with { FormerAddress = null }).ExecuteAsync(api, cancellationToken);
        }
        catch (KubernetesApiException e) when (ServiceRefusals.RemedyFor(e) is { } remedy)
        {
            var message = $"spec.announce: Service {Desired.Metadata.Name} was refused ({e.Message}), so its server "
                + $"announces the address of its pod: {remedy}, or set spec.announce to PodAddresses";
            return StepOutcome.Refused(message, "ServiceRefused") with { RetryAfter = RetryDelay };
        }
    }

    public void Project(ProjectedCluster cluster)
    {
        // In the simulation for "slotwise plan", a new Service gets an address from the IPv6 documentation range.
        var (name, objects) = (Desired.Metadata.Name!, cluster.Objects);
        var address = objects.Find<V1Service>(name)?.Spec?.ClusterIP
            ?? $"2001:db8::{string.Join(':', name.Split('-')[^3..^1])}";
        objects.Apply(Desired);
        objects.Change<V1Service>(name, live => live with { Spec = live.Spec! with { ClusterIP = address } });
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsApply(view, Desired) with { Reason = "spec.announce" }];
}
