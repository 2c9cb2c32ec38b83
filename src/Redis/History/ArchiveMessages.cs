using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>The operator's instructions to a running archiver.</summary>
public sealed record ArchiveOrders
{
    public const int DefaultDays = 7;

    /// <summary>The retention period for point-in-time restores.</summary>
    public int? Days { get; init; }

    public bool IsOfStandby { get; init; }

    /// <summary>When the cluster last lost keys. A standby lacks them until its follower has caught up.</summary>
    public DateTimeOffset? LostAt { get; init; }

    /// <summary>The ids of the <see cref="HistoryHold"/>s that the user has released.</summary>
    public IReadOnlyList<string>? Released { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DataOrigin? RestoredFrom { get; init; }

    /// <summary>Requests a base snapshot of each shard that is newer than this time.</summary>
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

    /// <summary>The fork time of the oldest among the shards' latest base snapshots.</summary>
    public DateTimeOffset? OldestBaseAt { get; init; }

    /// <summary>Why base snapshots keep failing. It and the next two can be set while archiving works.</summary>
    public string? FailingBases { get; init; }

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
