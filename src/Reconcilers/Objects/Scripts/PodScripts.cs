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
}
