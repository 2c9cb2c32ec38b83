using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Whether clients may write, and why not. It is stored in the same Secret as the ACL file, so both change atomically.
/// Servers are made read-only or writable only after this record says so.
/// </summary>
public sealed record WriteRecord
{
    public static readonly Codec<WriteRecord> Codec = new(Parse, record => record.ToJson());

    public bool IsReadOnly { get; init; }

    /// <summary>Whether a read-only cluster has Redis 8's vector sets, whose writes are not in @write.</summary>
    public bool HasVectorSets { get; init; }

    public FollowStage Stage { get; init; }

    /// <summary>The last <c>spec.follow</c>, without promote. The follower continues if the field is removed.</summary>
    public RedisClusterFollow? Follow { get; init; }

    /// <summary>Identifies the period in which this standby has been read-only (<c>FollowReport.Run</c>).</summary>
    public string? Run { get; init; }

    public DateTimeOffset? FollowsSince { get; init; }

    /// <summary>A human-readable description of how the cluster was promoted.</summary>
    public string? Result { get; init; }

    public bool WasForced { get; init; }

    /// <summary>After the promotion: the follower's last message that the source was, or may be, writable.</summary>
    [JsonPropertyName("foundOpen")]
    public string? WritableSourceWarning { get; init; }

    /// <summary>The switchover token with which this cluster made its source read-only.</summary>
    public int? SourceToken { get; init; }

    /// <summary>The former source RedisCluster, which must stay read-only if it is recreated.</summary>
    [JsonPropertyName("former")]
    public SourceCluster? FormerSource { get; init; }

    /// <summary>The switchover token with which a follower last made this cluster read-only.</summary>
    public int? OwnToken { get; init; }

    /// <summary>Whether no key has changed since <see cref="OwnToken"/> made the cluster read-only.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>Whether <see cref="OwnToken"/> keeps the cluster read-only, even if the spec is reverted.</summary>
    public bool IsHandedOver { get; init; }

    /// <summary>The running RedisRestore, or else the last one.</summary>
    public RestoreRun? Restore { get; init; }

    [JsonPropertyName("half")]
    public PartialRestore? PartialRestore { get; init; }

    public CatchUp? CatchUp { get; init; }

    [JsonPropertyName("done")]
    public CompletedRestores? CompletedRestores { get; init; }

    /// <summary>
    /// Whether the record only tracks restores that never blocked writes, so ACL users are untouched.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    [JsonPropertyName("wasAlwaysOpen")]
    public bool WasAlwaysWritable { get; init; }

    /// <summary>Whether clients may not even read.</summary>
    [JsonIgnore]
    public bool DeniesReads => PartialRestore is not null || CatchUp is { Stage: > CatchUpStage.Preparing };

    /// <summary>Whether a starting server denies reads to clients until the operator allows them.</summary>
    [JsonIgnore]
    public bool StartsUnreadable => PartialRestore is not null || CatchUp is not null
        || Restore is { IsExact: true, NeedsJob: true, Stage: >= RestoreStage.Preparing };

    [JsonIgnore]
    public bool StartsReadOnly => IsReadOnly || StartsUnreadable;

    [JsonIgnore]
    public bool IsRestoring => PartialRestore is not null || Restore is { IsActive: true };

    [JsonIgnore]
    public bool IsBlockedByRestore => DeniesReads || Restore is { BlocksWrites: true };

    /// <summary>Returns null if the cluster was always writable. An unreadable record counts as read-only.</summary>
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

    /// <summary>The cluster is promoted, but the follower's bookkeeping keys have yet to be deleted.</summary>
    Cleaning,
    Promoted,
}
