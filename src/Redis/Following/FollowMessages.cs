using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>What the operator asks of a running follower.</summary>
public sealed record FollowOrders
{
    public bool Promotes { get; init; }

    /// <summary>False where the user has said that the writers have stopped, so the source may stay open.</summary>
    public bool ClosesSource { get; init; }

    /// <summary>The <see cref="FollowReport.Question"/> that the user has approved.</summary>
    public string? Approval { get; init; }

    /// <summary>The ids of the <see cref="Hazard"/>s that the user has accepted, with commas.</summary>
    public string? Accepted { get; init; }

    /// <summary>Of the RedisCluster from which the orders follow.</summary>
    public long Generation { get; init; }

    /// <summary>The token with which this cluster was closed, if it has taken no write since.</summary>
    public int? HandedOver { get; init; }

    /// <summary>Whether the cluster was promoted, so that only the follower's notes are left to remove.</summary>
    public bool IsOver { get; init; }

    /// <summary>The token with which the source has to stay closed.</summary>
    public int? KeepsClosed { get; init; }

    /// <summary>The RedisCluster that has to stay closed when it is recreated; null while this one is closed.</summary>
    public SourceCluster? Former { get; init; }

    /// <summary>Whether the source was left open, so that later writes are worth a report.</summary>
    public bool WatchesSource { get; init; }

    /// <summary>The <see cref="FollowReport.CatchesUpSince"/> for which clients cannot read.</summary>
    public DateTimeOffset? HiddenFor { get; init; }
}

/// <summary>A source that is a RedisCluster.</summary>
/// <param name="BusPort">Follows from its namespace and name, so a recreated cluster has the same port.</param>
public sealed record SourceCluster(string Uid, string BusPort)
{
    /// <summary>Whether the user has made it writable again, after which no cluster of its name is closed.</summary>
    public bool IsReopened { get; init; }
}

/// <summary>What a follower says of itself twice a second, and what its successor has to know.</summary>
/// <param name="Run">Names the time for which the cluster has refused its clients' writes.</param>
public sealed record FollowReport(string Run)
{
    public const string Field = "json";

    /// <summary>A follower that is silent for longer does not run, or cannot reach its cluster.</summary>
    public static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(30);

    public static RedisCommand<FollowReport?> Read { get; } = new(Parse, "HGETALL", FollowKeys.Report);

    public DateTimeOffset At { get; init; }

    public FollowPhase Phase { get; init; }

    /// <summary>The address that the keys are from; null as long as the follower has changed no key.</summary>
    public string? Source { get; init; }

    /// <summary>The <see cref="KeyChoice.Id"/> by which they were chosen.</summary>
    public string? Choice { get; init; }

    /// <summary>The keys outside the choice when it was made; null without a choice.</summary>
    public long? LeftBehind { get; init; }

    /// <summary>Whether other applications may use the source: there are patterns, or other databases in use.</summary>
    public bool IsShared { get; init; }

    public string? Reason { get; init; }

    public string? Problem { get; init; }

    /// <summary>What the user has to put into the annotation before keys are replaced.</summary>
    public string? Question { get; init; }

    /// <summary>What <see cref="Question"/> asks about, and what earlier questions have had approved.</summary>
    public IReadOnlyList<Doubt>? Doubts { get; init; }

    /// <summary>Of the orders in force. No attempt under earlier orders can succeed any more.</summary>
    public long Generation { get; init; }

    public SourceTraits? Traits { get; init; }

    public IReadOnlyList<Hazard>? Hazards { get; init; }

    /// <summary>What the switch-over saw of a source that stayed open.</summary>
    public SourceWrites LastWrites { get; init; }

    /// <summary>Which closed server could not write its configuration file, and the remedy.</summary>
    public string? Unsaved { get; init; }

    /// <summary>The cluster has every write from before this time; null before its first whole copy.</summary>
    public DateTimeOffset? SyncedAt { get; init; }

    /// <summary>When the follower last met a <see cref="HalfMark"/>, or a new trace of one.</summary>
    public DateTimeOffset? SawRestoreAt { get; init; }

    /// <summary>The last ids that the source had in <see cref="HalfMark.Trace"/>.</summary>
    public IReadOnlyList<string>? KnownRestores { get; init; }

    /// <summary>Asks the operator to keep readers out, until the cluster has a restore of its source.</summary>
    public DateTimeOffset? CatchesUpSince { get; init; }

    /// <summary>With that request: whether every master of the source can still be followed.</summary>
    public bool CanCatchUp { get; init; }

    [JsonIgnore]
    public bool LacksRestore => SyncedAt < SawRestoreAt;

    /// <summary>Whether some keys may be older than others.</summary>
    [JsonIgnore]
    public bool MayBeMixed => CatchesUpSince is not null || Phase is FollowPhase.Copying or FollowPhase.Scanning;

    public long LagBytes { get; init; }

    public long CopiedKeys { get; init; }

    /// <summary>Of the copies that are under way.</summary>
    public long TotalKeys { get; init; }

    /// <summary>How often slots had to be copied again.</summary>
    public int Recopies { get; init; }

    public string? LastRecopy { get; init; }

    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The processes that led the cluster when its marks were last trusted.</summary>
    public string? Lineup { get; init; }

    /// <summary>The slots of each of them.</summary>
    public IReadOnlyList<string>? Layout { get; init; }

    /// <summary>The runs of the followers through which the keys come.</summary>
    public IReadOnlyList<string>? Upstream { get; init; }

    /// <summary>See <see cref="WriteBar.FirstToken"/>; null where the source is not closed by the follower.</summary>
    public int? Token { get; init; }

    /// <summary>Of a source that is a RedisCluster, whose operator keeps it closed.</summary>
    public string? SourceUid { get; init; }

    /// <summary>That RedisCluster; after the promotion, the last of its name that the follower has judged.</summary>
    public SourceCluster? Former { get; init; }

    /// <summary>The processes of the source that an attempt may have closed, until each was opened again.</summary>
    public IReadOnlyList<string>? ClosedServers { get; init; }

    /// <summary>On Redis 6, the commands of each user from before the source was closed.</summary>
    public IReadOnlyDictionary<string, string>? SourceRights { get; init; }

    /// <summary>After the promotion: which server of the source was last found open, and for how long.</summary>
    public string? FoundOpen { get; init; }

    /// <param name="closesSource">Whether the switchover is to make the whole source read-only.</param>
    public IReadOnlyList<Hazard> OpenHazards(string? accepted, bool closesSource)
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

/// <summary>One reason to ask before the cluster's keys are replaced.</summary>
/// <param name="Subject">Tells it from all others, such as by the process that came back empty.</param>
/// <param name="LostSlots">The slots whose keys the source may have lost.</param>
public sealed record Doubt(string Subject, string Situation, string? LostSlots = null, bool IsApproved = false);

public enum SourceWrites
{
    Unknown,
    None,
    Seen,

    /// <summary>Other applications may have written, but the stream had no change of a chosen key.</summary>
    NoneChosen,

    /// <summary>Other applications may have written, but two readings of the chosen keys were equal.</summary>
    SameReadings,

    /// <summary>Chosen keys changed only as expiry changes them. A client that deletes looks the same.</summary>
    LikeExpiry,
}

public enum FollowPhase
{
    Checking,
    Copying,
    Streaming,
    Scanning,

    /// <summary>The source may be closed. A failure opens it again.</summary>
    Closing,

    /// <summary>The recorded point: the last write has arrived, and nothing opens the source any more.</summary>
    Decided,

    /// <summary>Replicas have that record too, so the cluster may open.</summary>
    Promoted,
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(FollowOrders))]
[JsonSerializable(typeof(FollowReport))]
public sealed partial class FollowJson : JsonSerializerContext;
