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

    public bool Contains(RedisRestore restore)
    {
        var hash = HashOf(restore.Metadata.Name!, RestoreRun.OrderOf(restore));
        return Entries.Count(word => word == hash) > Entries.Count(word => word == $"-{hash}");
    }

    /// <summary>
    /// Release 4 gets a word of its own, so that a rollback does not repeat the restore without sparing its keys. The
    /// same word with a minus, which release 4 ignores, takes that back for later releases.
    /// </summary>
    public DoneRestores Add(RestoreRun run)
    {
        string[] released =
            run.ReleasedOrder is { } order ? [HashOf(run.Name, order), $"-{HashOf(run.Name, order)}"] : [];
        return new(string.Join(' ', Entries.Concat(released).Append(HashOf(run.Name, run.Order)).TakeLast(Most)));
    }

    static string HashOf(string name, string order) => ContentHash.Of($"{name} {order}");
}
