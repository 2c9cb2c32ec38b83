using System.Net;

namespace Slotwise.Reconcilers.Objects;

/// <summary>What a starting server learns about the <see cref="PodServices"/>, as lines of shard.sh.</summary>
/// <param name="ClusterUid">Whose addresses they are. A restored ConfigMap has those of the original cluster.</param>
/// <param name="ByPod">The address of each pod's Service. The gate guards it, as a replica may follow it.</param>
/// <param name="AreAnnounced">Whether a starting server announces that address.</param>
public sealed record StartAddresses(string ClusterUid, IReadOnlyDictionary<string, string> ByPod, bool AreAnnounced)
{
    /// <summary>Empty where there is nothing to tell.</summary>
    public string Script => ByPod.Count == 0 && !AreAnnounced ? "" : $"""
        services_of={ClusterUid}
        services={string.Concat(ByPod.Select(entry => $",{entry.Key}={entry.Value}"))}
        announces_service={(AreAnnounced ? "yes" : "no")}

        """;

    /// <summary>The lines of a ConfigMap.</summary>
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
