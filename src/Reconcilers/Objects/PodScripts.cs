using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The scripts of one release. They source each other, so a pod gets all of them or none.</summary>
/// <param name="files">The text of each script, by its name.</param>
public sealed class PodScripts(SortedDictionary<string, string> files)
{
    /// <summary>What start.sh says when it refuses to run in a copy from another namespace.</summary>
    const string CopyRefusal = "this pod is a copy of";

    public IReadOnlyDictionary<string, string> Files => files;

    public string Hash { get; } = ContentHash.Of(
        new JsonObject(files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)file.Value))));

    /// <summary>The scripts of the first release neither start a server with TLS nor ask one by TLS.</summary>
    public bool KnowTls =>
        files.GetValueOrDefault(ConfigMaps.QueryScript)?.Contains(TlsConfig.Key, StringComparison.Ordinal) == true;

    /// <summary>The scripts of the first two releases cannot start Redis 8.12 without TLS.</summary>
    public bool KnowBusProtection => files.GetValueOrDefault(ConfigMaps.StartScript, "")
        .Contains(BusProtection.Directive, StringComparison.Ordinal);

    /// <summary>
    /// These scripts with the one paragraph of today's start.sh that cannot wait for a rolling update. The first two
    /// releases lack it: a pod that a backup tool copies into another namespace would join the original cluster.
    /// </summary>
    public PodScripts WithCopyGuard()
    {
        var start = files.GetValueOrDefault(ConfigMaps.StartScript, "");
        if (start.Contains(CopyRefusal, StringComparison.Ordinal) || start.Split('\n', 2) is not [var first, var rest])
        {
            return this;
        }

        var guard = ConfigMaps.Scripts.Files[ConfigMaps.StartScript].Split("\n\n")
            .Single(paragraph => paragraph.Contains(CopyRefusal, StringComparison.Ordinal));
        return new(new(files, StringComparer.Ordinal) { [ConfigMaps.StartScript] = $"{first}\n{guard}\n\n{rest}" });
    }
}
