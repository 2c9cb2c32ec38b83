using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Clock;

namespace Slotwise.Simulation.Kubernetes.Hosts;

/// <summary>The stable names of pods as pods resolve them: a pod has one while its Service is there, and name servers learn of it a moment later.</summary>
public sealed class Names
{
    readonly SortedDictionary<string, string> _addresses = new(StringComparer.Ordinal)
    {
        ["kubernetes.default.svc"] = "10.96.0.1",
    };

    readonly Simulator _simulator;
    readonly Caches _caches;
    readonly Func<TimeSpan> _delay;

    internal Names(Simulator simulator, Caches caches, Func<TimeSpan> delay)
    {
        _simulator = simulator;
        _caches = caches;
        _delay = delay;
        caches.Pods.AddHandler((before, after) =>
        {
            if (before?.Status?.PodIP != after?.Status?.PodIP)
            {
                Tell((after ?? before)!);
            }
        });
        caches.Services.AddHandler((before, after) =>
        {
            if (before is null || after is null)
            {
                var service = (after ?? before)!.Metadata;
                foreach (var pod in caches.Pods.List().Where(pod => pod.Spec?.Subdomain == service.Name && pod.Metadata.NamespaceProperty == service.NamespaceProperty))
                {
                    Tell(pod);
                }
            }
        });
    }

    /// <summary>Null for a name that nobody has.</summary>
    public string? Resolve(string name) => _addresses.GetValueOrDefault(name);

    /// <summary>What comes late tells what is true by then: of two changes the last one counts, whichever took longer.</summary>
    void Tell(V1Pod pod)
    {
        if (pod.Spec?.Subdomain is not { Length: > 0 } subdomain)
        {
            return;
        }

        var (key, ns) = (NamespacedName.Of(pod), pod.Metadata.NamespaceProperty!);
        var name = $"{pod.Spec.Hostname}.{subdomain}.{ns}.svc";
        _simulator.After(_delay(), () =>
        {
            if (_caches.Services.Get(new NamespacedName(ns, subdomain)) is not null && _caches.Pods.Get(key)?.Status?.PodIP is { } address)
            {
                _addresses[name] = address;
            }
            else
            {
                _addresses.Remove(name);
            }
        });
    }
}
