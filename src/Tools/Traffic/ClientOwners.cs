using System.Net;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

/// <summary>Names clients by their Deployments or pods, as far as the user may read pods.</summary>
sealed class ClientOwners(LiveApi api, string ns)
{
    /// <summary>The limit on IP lookups per poll. Each makes the API server scan all pods.</summary>
    const int MaxLookups = 8;

    readonly Dictionary<string, string> _owners = new(StringComparer.Ordinal);
    readonly HashSet<string> _listed = new(StringComparer.Ordinal);
    string? _failure;

    /// <summary>
    /// The Deployment or pod name of each Redis client, by IP address. An address without a pod maps to itself, or is
    /// missing.
    /// </summary>
    public IReadOnlyDictionary<string, string> Known => _owners;

    /// <summary>Returns the client's IP, or localhost for port-forwards, sidecars and the CLI prompt.</summary>
    public static string HostOf(string address) =>
        IPEndPoint.TryParse(address, out var peer) && !IPAddress.IsLoopback(peer.Address)
            ? $"{(peer.Address.IsIPv4MappedToIPv6 ? peer.Address.MapToIPv4() : peer.Address)}"
            : "localhost";

    public async Task ResolveAsync(IEnumerable<string> addresses, DataGaps gaps, CancellationToken token)
    {
        var hosts = addresses.CountBy(HostOf).OrderByDescending(host => host.Value).Select(host => host.Key).ToList();
        var unknown = hosts.Where(host => host != "localhost" && !_owners.ContainsKey(host));
        try
        {
            await (unknown.Any() ? ListAsync(ns, token) : Task.CompletedTask);
            foreach (var host in unknown.Take(_failure is null ? MaxLookups : 0))
            {
                // Find this client's pod by its IP, then list its namespace, which likely has other clients too.
                var pods = await ReadAsync(null, $"status.podIP={host}", token);
                _owners.TryAdd(host, host);
                await (pods is [var pod, ..] ? ListAsync(pod.Metadata.NamespaceProperty!, token) : Task.CompletedTask);
            }
        }
        catch (Exception error) when (ErrorText.TryDescribe(error) is { } line)
        {
            _failure = error is KubernetesApiException { IsForbidden: true }
                ? "ask for a ClusterRole that allows list on pods"
                : line;
        }

        if (_failure is not null && unknown.Any())
        {
            gaps.Add(null, $"the pods of clients in other namespaces: {_failure}");
        }
    }

    async Task ListAsync(string name, CancellationToken token)
    {
        if (_listed.Add(name))
        {
            await ReadAsync(name, "status.phase=Running", token);
        }
    }

    async Task<List<V1Pod>> ReadAsync(string? name, string selector, CancellationToken token)
    {
        var options = new ListOptions { FieldSelector = selector, Limit = null, ResourceVersion = "0" };
        var list = await api.RequestAsync((client, limit) => client.ListAsync<V1Pod>(name, options, limit), token);
        var pods = list.Items
            .Where(pod => pod is { Spec.HostNetwork: not true, Status: { Phase: "Running", PodIP: not null } })
            .ToList();
        pods.ForEach(pod => _owners[pod.Status!.PodIP!] = Describe(pod.Metadata));
        return pods;
    }

    /// <summary>Names the pod's Deployment, derived from the ReplicaSet's name to need no more permissions.</summary>
    string Describe(V1ObjectMeta pod)
    {
        var hash = $"-{pod.Labels?.GetValueOrDefault("pod-template-hash")}";
        var owner = pod.OwnerReferences is [{ Kind: "ReplicaSet", Name: var set }, ..]
            && set.EndsWith(hash, StringComparison.Ordinal)
                ? $"deploy/{set[..^hash.Length]}"
                : $"pod/{pod.Name}";
        return pod.NamespaceProperty == ns ? owner : $"{owner} in {pod.NamespaceProperty}";
    }
}
