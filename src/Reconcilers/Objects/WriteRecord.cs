using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Whether clients may write, and why not. It lies in one Secret with the ACL file, so both change together. Servers
/// are closed and opened only after the record says so.
/// </summary>
public sealed record WriteRecord
{
    public static readonly Codec<WriteRecord> Codec = new(Parse, record => record.ToJson());

    public bool IsReadOnly { get; init; }

    /// <summary>Whether a closed cluster has this built-in module of Redis 8, whose writes are not in @write.</summary>
    public bool HasVectorSets { get; init; }

    public FollowStage Stage { get; init; }

    /// <summary>The last <c>spec.follow</c>, without promote. The follower goes on if the field is removed.</summary>
    public RedisClusterFollow? Follow { get; init; }

    /// <summary>See <see cref="FollowReport.Run"/>.</summary>
    public string? Run { get; init; }

    public DateTimeOffset? FollowsSince { get; init; }

    /// <summary>How the cluster was promoted, for people.</summary>
    public string? Result { get; init; }

    public bool WasForced { get; init; }

    /// <summary>See <see cref="FollowReport.FoundOpen"/>.</summary>
    public string? FoundOpen { get; init; }

    /// <summary>The token with which this cluster has closed its source.</summary>
    public int? SourceToken { get; init; }

    /// <summary>See <see cref="FollowReport.Former"/>.</summary>
    public SourceCluster? Former { get; init; }

    /// <summary>The token with which a follower has last closed this cluster.</summary>
    public int? OwnToken { get; init; }

    /// <summary>Whether no key has changed since that token.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>Whether that token keeps the cluster closed, whatever the spec says or is reverted to.</summary>
    public bool IsHandedOver { get; init; }

    /// <summary>The RedisRestore that runs, or else the last one.</summary>
    public RestoreRun? Restore { get; init; }

    public HalfRestore? Half { get; init; }

    public CatchUp? CatchUp { get; init; }

    public DoneRestores? Done { get; init; }

    /// <summary>Whether the record is there for restores that closed nothing, so users are left as they are.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WasAlwaysOpen { get; init; }

    /// <summary>Whether clients may not even read.</summary>
    [JsonIgnore]
    public bool HidesKeys => Half is not null || CatchUp is { Stage: > CatchUpStage.Preparing };

    /// <summary>Whether a server that starts lets no client read, until the operator says otherwise.</summary>
    [JsonIgnore]
    public bool StartsHidden => Half is not null || CatchUp is not null
        || Restore is { IsExact: true, NeedsJob: true, Stage: >= RestoreStage.Preparing };

    [JsonIgnore]
    public bool StartsClosed => IsReadOnly || StartsHidden;

    [JsonIgnore]
    public bool IsRestoring => Half is not null || Restore is { IsAtWork: true };

    [JsonIgnore]
    public bool IsClosedByRestore => HidesKeys || Restore is { ClosesWrites: true };

    /// <summary>Null for a cluster that has always been open. A record that cannot be read opens nothing.</summary>
    public static WriteRecord? Read(V1Secret? secret) => CredentialKeys.Writes.Read(secret);

    public static WriteRecord? Parse(string? json)
    {
        try
        {
            return json is null ? null : JsonSerializer.Deserialize(json, JobJson.Default.WriteRecord);
        }
        catch (JsonException)
        {
            return new() { IsReadOnly = true, IsHandedOver = true, OwnToken = 0 };
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, JobJson.Default.WriteRecord);
}

[JsonConverter(typeof(JsonStringEnumConverter<FollowStage>))]
public enum FollowStage
{
    None,
    Following,

    /// <summary>Promoted, and the follower's notes are still among the keys.</summary>
    Cleaning,
    Promoted,
}
