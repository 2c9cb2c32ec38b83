using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The scripts of one release. They source each other, so a pod gets all of them or none.</summary>
/// <param name="files">The text of each script, by its name.</param>
public sealed class PodScripts(SortedDictionary<string, string> files)
{
    /// <summary>The marker in a server's process title that makes start.sh kill the running fork.</summary>
    public const string KillForkMarker = "end-fork-";

    public IReadOnlyDictionary<string, string> Files => files;

    public string Hash { get; } = ContentHash.Of(
        new JsonObject(files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)file.Value))));

    /// <summary>Whether the scripts can start and query a server with TLS. Those of release 1 cannot.</summary>
    public bool SupportsTls =>
        files.GetValueOrDefault(ConfigMaps.QueryScript)?.Contains(TlsConfig.Key, StringComparison.Ordinal) == true;

    /// <summary>Whether the scripts can start Redis 8.12 without TLS. Those of releases 1 and 2 cannot.</summary>
    public bool SupportsBusProtection => files.GetValueOrDefault(ConfigMaps.StartScript, "")
        .Contains(BusProtection.Directive, StringComparison.Ordinal);

    /// <summary>Whether gate.sh derives a server's pod from its node ID (<see cref="PodResolver"/>).</summary>
    public bool SupportsNodeIds { get; } =
        files.GetValueOrDefault(ConfigMaps.GateScript, "").Contains("node_mark", StringComparison.Ordinal);

    /// <summary>
    /// Whether gate.sh, which delays a server's start while replicas could copy it empty, also checks for replicas that
    /// replicate from the address of the pod's Service.
    /// </summary>
    public bool SupportsServices { get; } =
        files.GetValueOrDefault(ConfigMaps.GateScript, "").Contains("services_of", StringComparison.Ordinal);

    /// <summary>
    /// Whether this probe.sh can make a server with an expired certificate trust new CAs, so that the operator can
    /// connect and install the new certificate.
    /// </summary>
    public bool SupportsNewRoots =>
        files.GetValueOrDefault(ConfigMaps.ProbeScript, "").Contains("trust_new_roots", StringComparison.Ordinal);

    /// <summary>Whether start.sh kills a server's running fork when the server's process title requests that.</summary>
    public bool SupportsKillFork { get; } =
        files.GetValueOrDefault(ConfigMaps.StartScript, "").Contains(KillForkMarker, StringComparison.Ordinal);

    public PodScripts With(string script, string text) => new(new(files, StringComparer.Ordinal) { [script] = text });
}
