using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Entities.Json;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// One execution of a RedisRestore. It is stored in the cluster's <see cref="WriteRecord"/>, which holds only one at a
/// time. When the run finishes, the RedisRestore gets a copy as an annotation.
/// </summary>
/// <param name="SpecHash">A hash of the RedisRestore's spec; see <see cref="SpecHashOf"/>.</param>
/// <param name="Id">An ID that is unique even among the runs of the same resource.</param>
/// <param name="Since">When the current stage began.</param>
public sealed record RestoreRun(
    string Name, string Uid, [property: JsonPropertyName("order")] string SpecHash, string Id, DateTimeOffset Since)
{
    public static readonly Annotation<RestoreRun> Annotation = new(
        "slotwise.dev/restore-result",
        StoredOn.RedisRestore,
        Lasts.WithObject,
        new(Parse, run => JsonSerializer.Serialize(run, JobJson.Default.RestoreRun)));

    public RestoreStage Stage { get; init; }

    public bool IsExact { get; init; }

    /// <summary>
    /// A copy of what <c>spec.from.backup</c> refers to, as the RedisBackup may be deleted meanwhile.
    /// </summary>
    public StoredBackup? Backup { get; init; }

    public bool HasLoader { get; init; }

    /// <summary>Counts the operator's restarts of a restore Job, so that earlier Jobs' results are ignored.</summary>
    public int Attempt { get; init; }

    /// <summary>The counts of the check, until the result of a restore in the mode Missing replaces them.</summary>
    public RestorePreview? Preview { get; init; }

    /// <summary>
    /// Why the user must approve a restore in the mode Missing, which only adds keys: it may repeat an earlier one.
    /// </summary>
    [JsonPropertyName("doubt")]
    public string? ApprovalReason { get; init; }

    /// <summary>
    /// Whether the restore waits for the user's approval with no Job running. The cluster may change meanwhile, so the
    /// restore's checks are repeated after approval.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    [JsonPropertyName("isResting")]
    public bool IsSuspended { get; init; }

    public string? UndoBackup { get; init; }

    public JobReport? Result { get; init; }

    [JsonIgnore]
    public bool IsActive => Stage != RestoreStage.Ended && !IsSuspended;

    [JsonIgnore]
    public bool NeedsJob => Stage < RestoreStage.Ending && !IsSuspended;

    [JsonIgnore]
    public bool BlocksWrites => IsExact && NeedsJob && Stage >= RestoreStage.ClosingWrites;

    [JsonIgnore]
    public string JobRules => InPlacePermissions.ForStage(
        new(Id, Stage, Preview?.Source ?? "")
        {
            Kept = this is { Stage: RestoreStage.Writing, IsExact: false } ? Preview?.Kept : null,
        },
        IsExact);

    /// <summary>
    /// The annotation value with which the user approves this restore. The prefix keeps YAML from parsing it as a
    /// number.
    /// </summary>
    [JsonIgnore]
    public string ApprovalToken => $"yes-{ContentHash.Of($"{Id} {Preview?.Source}")[..10]}";

    public static RestoreRun Begin(RedisRestore restore, RedisCluster cluster, DateTimeOffset now)
    {
        var id = ContentHash.Of($"{cluster.Metadata.Uid} {restore.Metadata.Uid} {SpecHashOf(restore)} {now:O}");
        return new(restore.Metadata.Name!, restore.Metadata.Uid!, SpecHashOf(restore), id, now)
        {
            IsExact = restore.Spec.Mode == RestoreMode.Exact,
            HasLoader = restore.Spec.From.Time is not null,
        };
    }

    /// <summary>
    /// Returns the record of a finished restore; null if it is unfinished. The record is an annotation rather than
    /// status, so it survives when the namespace is restored from a Kubernetes backup.
    /// </summary>
    public static RestoreRun? FinishedRunOf(RedisRestore restore) =>
        Annotation.Read(restore) is { Stage: RestoreStage.Ended, Result: not null } run
        && run.Name == restore.Metadata.Name && run.SpecHash == SpecHashOf(restore)
            ? run
            : null;

    public static bool IsUnfinished(RedisRestore restore) =>
        restore.Metadata.DeletionTimestamp is null && FinishedRunOf(restore) is null;

    public bool IsOf(RedisRestore restore) => Uid == restore.Metadata.Uid && SpecHash == SpecHashOf(restore);

    public bool IsApprovedBy(RedisRestore? restore) => RedisRestore.Approve.Read(restore) == ApprovalToken;

    /// <summary>Hashes a RedisRestore's spec without its Job's pod settings, which users may still correct.</summary>
    internal static string SpecHashOf(RedisRestore restore)
    {
        var spec = restore.Spec with { From = restore.Spec.From with { Job = null } };
        return ContentHash.Of(JsonSerializer.SerializeToNode(spec, RedisClusterJson.Default.RedisRestoreSpec)!);
    }

    static RestoreRun? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, JobJson.Default.RestoreRun);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
