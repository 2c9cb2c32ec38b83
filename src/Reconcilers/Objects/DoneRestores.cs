using System.Text.Json.Serialization;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The last RedisRestores that a cluster has completed, so that Git can apply them again.</summary>
/// <param name="Hashes">One word for each name and spec, the oldest first.</param>
public sealed record DoneRestores(string Hashes)
{
    public const int Most = 100;

    public static readonly DoneRestores None = new("");

    /// <summary>From then on, a restore that is not listed may be done all the same.</summary>
    [JsonIgnore]
    public bool IsFull => Entries.Length >= Most;

    string[] Entries => Hashes.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public bool Contains(RedisRestore restore) =>
        Entries.Contains(HashOf(restore.Metadata.Name!, RestoreRun.OrderOf(restore)));

    public DoneRestores Add(RestoreRun run) =>
        new(string.Join(' ', Entries.Append(HashOf(run.Name, run.Order)).TakeLast(Most)));

    static string HashOf(string name, string order) => ContentHash.Of($"{name} {order}");
}
