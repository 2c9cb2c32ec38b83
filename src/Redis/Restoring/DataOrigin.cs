using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>
/// The backup or second of an earlier cluster of the same name and namespace that a new cluster was restored from.
/// Backups and histories carry it, so that the next recovery knows how old their keys really are.
/// </summary>
/// <param name="Id">Of that backup or second.</param>
/// <param name="WrittenAt">The time of the last write that the keys had.</param>
/// <param name="WasNamed">Whether the user chose it, and so gave up all later writes.</param>
/// <param name="Writes">The digest of the masters' write counters when the restore ended.</param>
public sealed record DataOrigin(string Id, DateTimeOffset WrittenAt, bool WasNamed, string Writes)
{
    /// <summary>Whether only some of its keys were restored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPartial { get; init; }
}
