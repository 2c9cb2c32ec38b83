using System.Net;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The addresses of the <see cref="PodServices"/>, passed to starting servers as lines of shard.sh.</summary>
/// <param name="ClusterUid">The cluster that owns the Services. A restored ConfigMap names the original.</param>
/// <param name="ByPod">Each pod's Service address. gate.sh checks it, as a replica may still replicate from it.</param>
/// <param name="AreAnnounced">Whether a starting server announces its Service address.</param>
public sealed record StartAddresses(string ClusterUid, IReadOnlyDictionary<string, string> ByPod, bool AreAnnounced)
{
    /// <summary>
    /// The pods' Service addresses as variables for shard.sh; empty if there are none and servers do not announce them.
    /// </summary>
    public string Script => ByPod.Count == 0 && !AreAnnounced ? "" : $"""
        services_of={ClusterUid}
        services={string.Concat(ByPod.Select(entry => $",{entry.Key}={entry.Value}"))}
        announces_service={(AreAnnounced ? "yes" : "no")}

        """;

    /// <summary>Parses the addresses from the shard.sh of a ConfigMap.</summary>
    public static StartAddresses Of(V1ConfigMap? map)
    {
        var lines = (map?.Data?.GetValueOrDefault(ConfigMaps.ShardScript) ?? "").Split('\n');
        var byPod = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in Read("services=").Split(','))
        {
            if (entry.Split('=') is [var pod, var address] && IPAddress.TryParse(address, out _))
            {
                byPod[pod] = address;
            }
        }

        return new StartAddresses(Read("services_of="), byPod, Read("announces_service=") == "yes");

        string Read(string start) =>
            Array.Find(lines, line => line.StartsWith(start, StringComparison.Ordinal))?[start.Length..] ?? "";
    }
}
