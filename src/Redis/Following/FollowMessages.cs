using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>The operator's instructions to a running follower.</summary>
public sealed record FollowOrders
{
    public bool Promotes { get; init; }

    /// <summary>Whether to make the source read-only. False if the user has declared its writers stopped.</summary>
    public bool ClosesSource { get; init; }

    /// <summary>The <see cref="FollowReport.ApprovalToken"/> that the user has approved.</summary>
    public string? Approval { get; init; }

    /// <summary>The comma-separated IDs of the <see cref="Hazard"/>s that the user has accepted.</summary>
    public string? Accepted { get; init; }

    /// <summary>The generation of the RedisCluster that these orders are based on.</summary>
    public long Generation { get; init; }

    /// <summary>The switchover token that made this cluster read-only, if it has taken no write since.</summary>
    public int? HandedOver { get; init; }

    /// <summary>Whether the cluster was promoted, so only the follower's own keys are left to remove.</summary>
    [JsonPropertyName("isOver")]
    public bool IsPromoted { get; init; }

    /// <summary>The switchover token with which the source must stay read-only.</summary>
    public int? KeepsClosed { get; init; }

    /// <summary>The source to make read-only again if it is recreated; null while this cluster is read-only.</summary>
    public SourceCluster? Former { get; init; }

    /// <summary>Whether the source was left writable, so later writes to it should be reported.</summary>
    public bool WatchesSource { get; init; }

    /// <summary>The <see cref="FollowReport.CatchesUpSince"/> for which the operator has blocked reads.</summary>
    [JsonPropertyName("hiddenFor")]
    public DateTimeOffset? ReadsBlockedFor { get; init; }
}

/// <summary>A source that is a RedisCluster.</summary>
/// <param name="BusPort">Derived from its namespace and name, so a recreated cluster has the same port.</param>
public sealed record SourceCluster(string Uid, string BusPort)
{
    /// <summary>Whether the user made it writable again. Clusters of that name are then left writable.</summary>
    public bool IsReopened { get; init; }
}

/// <summary>The status that a follower publishes twice a second. Its successor resumes from it.</summary>
/// <param name="Run">Identifies the period during which the cluster has rejected client writes.</param>
public sealed record FollowReport(string Run)
{
    public const string Field = "json";

    /// <summary>An older report means that the follower is not running or cannot reach its cluster.</summary>
    public static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(30);

    public static RedisCommand<FollowReport?> Read { get; } = new(Parse, "HGETALL", FollowKeys.Report);

    public DateTimeOffset At { get; init; }

    public FollowPhase Phase { get; init; }

    /// <summary>The address that the keys were copied from; null until the follower has changed a key.</summary>
    public string? Source { get; init; }

    /// <summary>The <see cref="KeyChoice.Id"/> of the key filter.</summary>
    public string? Choice { get; init; }

    /// <summary>The number of keys that the filter excluded when it was set; null without a filter.</summary>
    [JsonPropertyName("leftBehind")]
    public long? ExcludedKeys { get; init; }

    /// <summary>Whether other applications may use the source: there are patterns, or other databases in use.</summary>
    public bool IsShared { get; init; }

    public string? Reason { get; init; }

    public string? Problem { get; init; }

    /// <summary>The value that the user must put into the approval annotation before keys are replaced.</summary>
    [JsonPropertyName("question")]
    public string? ApprovalToken { get; init; }

    /// <summary>The reasons for <see cref="ApprovalToken"/>, and the reasons that were approved earlier.</summary>
    [JsonPropertyName("doubts")]
    public IReadOnlyList<FollowObjection>? Objections { get; init; }

    /// <summary>The generation of the current orders. Attempts under earlier orders can no longer succeed.</summary>
    public long Generation { get; init; }

    public SourceTraits? Traits { get; init; }

    public IReadOnlyList<Hazard>? Hazards { get; init; }

    /// <summary>What the switchover observed of writes to a source that stayed writable.</summary>
    public SourceWrites LastWrites { get; init; }

    /// <summary>Names a read-only source server that could not save its configuration file, and the fix.</summary>
    [JsonPropertyName("unsaved")]
    public string? UnsavedConfigWarning { get; init; }

    /// <summary>The cluster has every write from before this time; null until the first full copy completes.</summary>
    public DateTimeOffset? SyncedAt { get; init; }

    /// <summary>
    /// When the follower last saw a <see cref="PartialRestoreMarker"/> or a new restore ID in the source.
    /// </summary>
    public DateTimeOffset? SawRestoreAt { get; init; }

    /// <summary>The latest restore IDs from the source's <see cref="PartialRestoreMarker.TraceLibrary"/>.</summary>
    public IReadOnlyList<string>? KnownRestores { get; init; }

    /// <summary>If set, asks the operator to block reads until a restore in the source has been replicated.</summary>
    public DateTimeOffset? CatchesUpSince { get; init; }

    /// <summary>During that request, whether every master of the source can still be followed.</summary>
    public bool CanCatchUp { get; init; }

    [JsonIgnore]
    public bool LacksRestore => SyncedAt < SawRestoreAt;

    /// <summary>Whether some keys may be older than others.</summary>
    [JsonIgnore]
    public bool MayBeMixed => CatchesUpSince is not null || Phase is FollowPhase.Copying or FollowPhase.Scanning;

    public long LagBytes { get; init; }

    public long CopiedKeys { get; init; }

    /// <summary>The total number of keys in the copies that are in progress.</summary>
    public long TotalKeys { get; init; }

    /// <summary>How often slots had to be copied again.</summary>
    public int Recopies { get; init; }

    public string? LastRecopy { get; init; }

    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>Identifies the cluster's master processes when its slot marks were last trusted.</summary>
    [JsonPropertyName("lineup")]
    public string? MastersId { get; init; }

    /// <summary>The slots of each of those masters.</summary>
    public IReadOnlyList<string>? Layout { get; init; }

    /// <summary>The runs of the followers further up the replication chain, for detecting cycles.</summary>
    public IReadOnlyList<string>? Upstream { get; init; }

    /// <summary>See <see cref="ReadOnlyMarker.FirstToken"/>; null if the follower leaves the source writable.</summary>
    public int? Token { get; init; }

    /// <summary>The source's UID if it is a RedisCluster, whose own operator keeps it read-only.</summary>
    public string? SourceUid { get; init; }

    /// <summary>That RedisCluster. After the promotion, the last cluster of its name that was checked.</summary>
    public SourceCluster? Former { get; init; }

    /// <summary>The run IDs of source servers that an attempt may have made read-only, until that is undone.</summary>
    public IReadOnlyList<string>? ClosedServers { get; init; }

    /// <summary>On Redis 6, each user's ACL command rules from before the source was made read-only.</summary>
    [JsonPropertyName("sourceRights")]
    public IReadOnlyDictionary<string, string>? SourcePermissions { get; init; }

    /// <summary>After the promotion: the last message that the source was, or may be, writable.</summary>
    [JsonPropertyName("foundOpen")]
    public string? WritableSourceWarning { get; init; }

    /// <param name="closesSource">Whether the switchover is to make the entire source read-only.</param>
    public IReadOnlyList<Hazard> UnacceptedHazards(string? accepted, bool closesSource)
    {
        Hazard[] ofClosing = IsShared && closesSource ? [Hazard.SharedSource with { SeenAt = At }] : [];
        return [.. (Hazards ?? []).Concat(ofClosing).Where(hazard => !hazard.IsAccepted(Run, accepted))];
    }

    public string ToJson() => JsonSerializer.Serialize(this, FollowJson.Default.FollowReport);

    static FollowReport? Parse(RespValue reply)
    {
        try
        {
            return reply.TryGetEntry(Field, out var json)
                ? JsonSerializer.Deserialize(json.Bytes, FollowJson.Default.FollowReport)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A reason to ask for approval before the cluster's keys are replaced.</summary>
/// <param name="Subject">Identifies the reason, for example by the process that restarted empty.</param>
/// <param name="LostSlots">The slots whose keys the source may have lost.</param>
public sealed record FollowObjection(
    string Subject, string Situation, string? LostSlots = null, bool IsApproved = false);

public enum SourceWrites
{
    Unknown,
    None,
    Seen,

    /// <summary>Other applications may have written, but the stream had no change of a chosen key.</summary>
    NoneChosen,

    /// <summary>Other applications may have written, but two scans of the chosen keys gave the same result.</summary>
    SameReadings,

    /// <summary>The only changes to chosen keys look like expiry. Deletions by a client look the same.</summary>
    LikeExpiry,
}

public enum FollowPhase
{
    Checking,
    Copying,
    Streaming,
    Scanning,

    /// <summary>The source may be read-only. A failure makes it writable again.</summary>
    Closing,

    /// <summary>The recorded point of no return: the last write has arrived, and the source stays read-only.</summary>
    Decided,

    /// <summary>The replicas have that record too, so the cluster may accept writes.</summary>
    Promoted,
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(FollowOrders))]
[JsonSerializable(typeof(FollowReport))]
public sealed partial class FollowJson : JsonSerializerContext;
