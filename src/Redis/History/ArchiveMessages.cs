using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>The operator's instructions to the archiver, which stores writes for point-in-time restores.</summary>
public sealed record ArchiveOrders
{
    public const int DefaultDays = 7;

    /// <summary>The retention period for point-in-time restores.</summary>
    public int? Days { get; init; }

    public bool IsOfStandby { get; init; }

    /// <summary>
    /// When the cluster last lost keys. A standby is not restorable again until its follower has synced past this time.
    /// </summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>The IDs of restore points that were kept after a key loss, and that the user now lets expire.</summary>
    public IReadOnlyList<string>? Released { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DataOrigin? RestoredFrom { get; init; }

    /// <summary>Asks the archiver to take a new RDB snapshot of each shard whose latest is older than this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? BasesAfter { get; init; }
}

/// <summary>The status that an archiver reports.</summary>
public sealed record ArchiveReport(DateTimeOffset At, HistorySummary History)
{
    public string? Reason { get; init; }

    public string? Problem { get; init; }

    /// <summary>The bytes on the archiver's disk that are waiting for upload.</summary>
    public long SpooledBytes { get; init; }

    /// <summary>When the oldest of the shards' latest RDB snapshots, from which restores replay, was forked.</summary>
    public DateTimeOffset? OldestBaseAt { get; init; }

    /// <summary>
    /// Why the archiver's RDB snapshots keep failing. Like <c>MissingFiles</c> and <c>UnreplayableCommands</c>, it can
    /// be set while writes are still being archived.
    /// </summary>
    public string? FailingBases { get; init; }

    /// <summary>What Slotwise cannot read in a shard's last base, such as a type of a newer server.</summary>
    public string? UnreadableBase { get; init; }

    public string? MissingFiles { get; init; }

    public string? UnreplayableCommands { get; init; }

    public static ArchiveReport? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ArchiveJson.Default.ArchiveReport);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, ArchiveJson.Default.ArchiveReport);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ArchiveOrders))]
[JsonSerializable(typeof(ArchiveReport))]
public sealed partial class ArchiveJson : JsonSerializerContext;
