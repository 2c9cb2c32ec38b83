using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>Applies the Service of one pod. A refusal names the remedy.</summary>
/// <param name="Desired">The Service.</param>
/// <param name="ClusterUid">The cluster that must control the Service if it exists.</param>
public sealed record ApplyPodService(V1Service Desired, string ClusterUid) : IStep
{
    /// <summary>Hundreds of Services may be refused, and passes can follow each other within milliseconds.</summary>
    static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(10);

    /// <summary>The address of a deleted Service, which clients know. The new Service gets it if it is free.</summary>
    public string? FormerAddress { get; init; }

    /// <summary>No repair waits for it, and a quota has room for the cluster's two main Services first.</summary>
    public int Stage => Stages.Last;

    public string Description => $"apply Service {Desired.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            var service = Desired with { Spec = Desired.Spec! with { ClusterIP = FormerAddress } };
            return await new ApplyObject<V1Service>(service, ClusterUid).ExecuteAsync(context, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsInvalid && FormerAddress is not null)
        {
            return await (this with { FormerAddress = null }).ExecuteAsync(context, cancellationToken);
        }
        catch (KubernetesApiException e) when (ServiceRefusals.RemedyFor(e) is { } remedy)
        {
            var message = $"spec.announce: Service {Desired.Metadata.Name} was refused ({e.Message}), so its server "
                + $"announces the address of its pod: {remedy}, or set spec.announce to PodAddresses";
            return StepOutcome.Refused(message, "ServiceRefused") with { StandsFor = AskAgainAfter };
        }
    }
}
