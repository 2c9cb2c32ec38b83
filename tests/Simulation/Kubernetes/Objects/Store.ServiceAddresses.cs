using System.Net;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <content>
/// The Services of single pods get addresses. The lowest free one comes first, so addresses are used again far sooner
/// than in Kubernetes.
/// </content>
sealed partial class Store
{
    /// <summary>How many addresses the range has.</summary>
    public int ServiceRange { get; set; } = 250;

    IKubernetesObject WithAddress(IKubernetesObject? before, IKubernetesObject after)
    {
        if (after is not V1Service { Spec: { } spec } service
            || spec.Selector?.ContainsKey(PodServices.PodNameLabel) != true)
        {
            return WithNodePort(before, after);
        }

        var had = (before as V1Service)?.Spec!.ClusterIP;
        var taken = List<V1Service>().Select(other => other.Spec?.ClusterIP).ToList();
        var address = spec.ClusterIP ?? had
            ?? Enumerable.Range(1, ServiceRange).Select(number => $"10.96.1.{number}").Except(taken).FirstOrDefault()
            ?? throw Refusal.Of(
                HttpStatusCode.InternalServerError, "InternalError", "failed to allocate a serviceIP: range is full");
        return address != had && (had is not null || taken.Contains(address))
            ? throw Refusal.Invalid(ObjectKind.Of(service), service.Metadata.Name, "spec.clusterIPs", "not to be had")
            : service with { Spec = spec with { ClusterIP = address } };
    }
}
