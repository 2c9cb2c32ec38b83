using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>
/// The backup or point in time that a new cluster was restored from, if it came from an earlier cluster of the same
/// name and namespace. Backups and histories record it, so the next recovery knows the real age of their data.
/// </summary>
/// <param name="Id">The ID of that backup or point in time.</param>
/// <param name="WrittenAt">The time of the last write in the restored data.</param>
/// <param name="WasNamed">Whether the user chose it explicitly, and so discarded all later writes.</param>
/// <param name="Writes">The digest of the masters' write counters when the restore completed.</param>
public sealed record DataOrigin(string Id, DateTimeOffset WrittenAt, bool WasNamed, string Writes)
{
    /// <summary>Whether the cluster was restored with only some of the keys of that backup or point in time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPartial { get; init; }
}
