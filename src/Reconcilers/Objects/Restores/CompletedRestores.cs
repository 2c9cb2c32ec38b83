using System.Text.Json.Serialization;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The latest RedisRestores that a cluster completed, so that one reapplied from Git does not rerun.</summary>
/// <param name="Hashes">Space-separated hashes of each restore's name and spec, the oldest first.</param>
public sealed record CompletedRestores(string Hashes)
{
    public const int Capacity = 100;

    public static readonly CompletedRestores None = new("");

    /// <summary>Whether the list of completed restores is full, so that an older one may have dropped off it.</summary>
    [JsonIgnore]
    public bool IsFull => Entries.Length >= Capacity;

    string[] Entries => Hashes.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <remarks>Formats 23 to 25 stored some hashes a second time with a minus sign, which cancels them.</remarks>
    public bool Contains(RedisRestore restore)
    {
        var hash = HashOf(restore.Metadata.Name!, RestoreRun.SpecHashOf(restore));
        return Entries.Count(word => word == hash) > Entries.Count(word => word == $"-{hash}");
    }

    public CompletedRestores Add(RestoreRun run) =>
        new(string.Join(' ', Entries.Append(HashOf(run.Name, run.SpecHash)).TakeLast(Capacity)));

    static string HashOf(string name, string specHash) => ContentHash.Of($"{name} {specHash}");
}
