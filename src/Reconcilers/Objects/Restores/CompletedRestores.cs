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

    public bool Contains(RedisRestore restore)
    {
        var hash = HashOf(restore.Metadata.Name!, RestoreRun.SpecHashOf(restore));
        return Entries.Count(word => word == hash) > Entries.Count(word => word == $"-{hash}");
    }

    /// <summary>
    /// Adds a completed restore. Operator release 4 hashes the spec without newer fields such as <c>spec.except</c>. If
    /// that hash differs, it is added too, so that a downgraded operator does not repeat the restore. It is followed by
    /// a copy with a minus sign, which cancels it for later releases and which release 4 ignores.
    /// </summary>
    public CompletedRestores Add(RestoreRun run)
    {
        string[] legacy =
            run.LegacySpecHash is { } specHash ? [HashOf(run.Name, specHash), $"-{HashOf(run.Name, specHash)}"] : [];
        return new(
            string.Join(' ', Entries.Concat(legacy).Append(HashOf(run.Name, run.SpecHash)).TakeLast(Capacity)));
    }

    static string HashOf(string name, string specHash) => ContentHash.Of($"{name} {specHash}");
}
