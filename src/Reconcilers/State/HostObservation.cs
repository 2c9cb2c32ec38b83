namespace Slotwise.Reconcilers.State;

/// <summary>A host (a Node of Kubernetes), as far as it tells whether servers on it run.</summary>
/// <param name="Name">Its name.</param>
/// <param name="ReadySince">
/// Since when its kubelet reports, so that its reports on containers can be trusted; null while it does not.
/// </param>
/// <param name="IsOutOfService">
/// Whether an administrator confirmed by a taint that it is off, so nothing runs on it. The taint stays when the host
/// reports again; as for Kubernetes, it does not count then.
/// </param>
/// <param name="Zone">Its zone; null if it is unknown.</param>
public sealed record HostObservation(string Name, DateTimeOffset? ReadySince, bool IsOutOfService, string? Zone)
{
    const string OutOfServiceTaint = "node.kubernetes.io/out-of-service";
    const string ZoneLabel = "topology.kubernetes.io/zone";

    /// <summary>Where its node ports are: its external address if it has one, else its internal one.</summary>
    public string? Address { get; init; }

    /// <summary>Whether its kubelet is ending all pods, without deleting them.</summary>
    public bool IsShuttingDown { get; init; }

    public bool IsReady => ReadySince is not null;

    public static HostObservation Of(V1Node node)
    {
        var conditions = node.Status?.Conditions;
        var ready = conditions?.FirstOrDefault(condition => condition is { Type: "Ready", Status: "True" });
        return new HostObservation(
            node.Metadata.Name ?? "",
            ready is null ? null : ready.LastTransitionTime ?? DateTimeOffset.MaxValue,
            ready is null && node.Spec?.Taints?.Any(taint => taint.Key == OutOfServiceTaint) == true,
            ZoneOf(node))
        {
            Address = FindAddress(node)?.Address,
            IsShuttingDown = conditions?.Any(condition => condition is { Type: "Ready", Status: "False" }
                && condition.Message?.Contains("node is shutting down", StringComparison.Ordinal) == true) == true,
        };
    }

    public static bool SpanZones(IEnumerable<string?> zones) => zones.OfType<string>().Distinct().Skip(1).Any();

    public static string? ZoneOf(V1Node node) => node.Metadata.Labels?.GetValueOrDefault(ZoneLabel);

    public static V1NodeAddress? FindAddress(V1Node node) =>
        node.Status?.Addresses?.FirstOrDefault(address => address.Type == "ExternalIP")
        ?? node.Status?.Addresses?.FirstOrDefault(address => address.Type == "InternalIP");

    /// <summary>Keeps what is read of a Node. It also has dozens of images, addresses and conditions.</summary>
    public static V1Node Trim(V1Node node)
    {
        var conditions = node.Status?.Conditions?.Where(condition => condition.Type == "Ready");
        return new V1Node
        {
            Metadata = new V1ObjectMeta
            {
                Name = node.Metadata.Name,
                Uid = node.Metadata.Uid,
                ResourceVersion = node.Metadata.ResourceVersion,

                // All hosts have much the same names of labels.
                Labels = node.Metadata.Labels?.ToDictionary(label => string.Intern(label.Key), label => label.Value),
            },
            Spec = node.Spec,
            Status = new V1NodeStatus(conditions?.ToList(), FindAddress(node) is { } address ? [address] : null),
        };
    }
}
