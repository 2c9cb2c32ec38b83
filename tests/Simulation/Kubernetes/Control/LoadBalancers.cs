using System.Globalization;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes.Control;

/// <summary>A cloud: it gives every Service of the type LoadBalancer an address, and never one that it gave before.</summary>
sealed class LoadBalancers(Store store, Caches caches)
{
    int _addresses;

    public static bool IsUnsettled(V1Service service) => service.Spec?.Type == "LoadBalancer" == service.Status?.LoadBalancer is null;

    public TimeSpan? Look(NamespacedName key)
    {
        if (caches.Services.Get(key) is { } service && IsUnsettled(service))
        {
            store.Write(service with { Status = service.Spec?.Type == "LoadBalancer" ? NextAddress() : null });
        }

        return null;
    }

    /// <summary>Every load balancer gets another address.</summary>
    public void Renumber()
    {
        foreach (var service in caches.Services.List().Where(service => service.Status?.LoadBalancer is not null).ToList())
        {
            store.Write(service with { Status = NextAddress() });
        }
    }

    V1ServiceStatus NextAddress() => new(new([new(Ip: string.Create(CultureInfo.InvariantCulture, $"198.18.{++_addresses / 256}.{_addresses % 256}"))]));
}
