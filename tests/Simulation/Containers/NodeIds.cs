using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>How gate.sh writes a pod into a node's id, and reads it from there.</summary>
sealed class NodeIds(ContainerStart start)
{
    readonly string[] _pod = start.Pod.Metadata.Name!.Split('-');

    /// <summary>Null under a gate that knows nodes only by their hostnames.</summary>
    readonly string? _mark =
        StartFiles.ReadScript(start, ConfigMaps.GateScript)?.Contains("node_mark", StringComparison.Ordinal) == true
            ? StartFiles.ReadShard(start)["node_mark"]
            : null;

    /// <summary>The last digits of every id that this pod makes.</summary>
    public string End => _mark is null ? "" : $"{_mark}{_pod[^2].PadLeft(3, '0')}{_pod[^1]}";

    public bool AreHostnamesWanted => _mark is null || StartFiles.ReadShard(start)["hostnames"] == "yes";

    public bool NamesThisPod(NodeId id) => id.ToString().EndsWith(End, StringComparison.Ordinal);

    /// <summary>The hostname that a node announces, or else the one that its id tells; empty for neither.</summary>
    public string NameOf(NodeId id, string hostname)
    {
        var digits = id.ToString();
        var domain = StartFiles.HostnameOf(start)[start.Pod.Metadata.Name!.Length..];
        return hostname.Length == 0 && digits[28..36] == _mark && int.TryParse(digits[36..39], out var shard)
            ? $"{string.Join('-', _pod[..^2])}-{shard}-{digits[39]}{domain}"
            : hostname;
    }
}
