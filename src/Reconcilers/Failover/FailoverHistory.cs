using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// The recent failovers of a shard, stored in an annotation on its StatefulSet. The operator records its own failovers
/// before it requests them, and others when it first observes them. This keeps the next failover from starting too
/// soon, even across an operator restart.
/// </summary>
/// <param name="Entries">The failovers, oldest first.</param>
public sealed record FailoverHistory(IReadOnlyList<FailoverEntry> Entries)
{
    public static readonly Annotation<IReadOnlyList<FailoverEntry>> Annotation = new(
        "slotwise.dev/failover",
        StoredOn.StatefulSet,
        Lasts.WithObject,
        Codecs.List(", ", Codecs.Of(FailoverEntry.Parse)));

    /// <summary>
    /// How long failovers are kept: four times the maximum cluster-node-timeout. No server remembers older elections.
    /// </summary>
    internal static readonly TimeSpan Retention = TimeSpan.FromMinutes(4);

    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");

    /// <summary>
    /// The latest failover before <see cref="With"/> added one, kept even if it has expired. Writing the history uses
    /// it to tell a known entry in the live annotation from one that was recorded meanwhile.
    /// </summary>
    FailoverEntry? Previous { get; init; }

    public FailoverEntry? Last => Entries.Count == 0 ? null : Entries[^1];

    /// <summary>Reads the history from the StatefulSet's annotation, skipping malformed entries.</summary>
    public static FailoverHistory Of(V1StatefulSet? set) => new(Annotation.Read(set) ?? []);

    /// <summary>Returns the latest failover with this candidate; null if none is recorded.</summary>
    public FailoverEntry? LastOf(NodeId candidate) => Entries.LastOrDefault(entry => entry.Candidate == candidate);

    /// <summary>Returns the history with this failover appended and expired ones removed.</summary>
    public FailoverHistory With(FailoverEntry entry) =>
        new([.. Entries.Where(earlier => entry.At - earlier.At < Retention), entry]) { Previous = Last };

    /// <summary>
    /// Writes the history to the StatefulSet, and stamps the last entry with the candidate's clock. Skips the write if
    /// the live annotation has an unknown failover, because the cache is stale or another operator is active. The
    /// resourceVersion prevents concurrent writes.
    /// </summary>
    public async Task<StepOutcome> RecordAsync(
        ObjectReference set,
        ServerReference candidate,
        string purpose,
        StepContext context,
        CancellationToken cancellationToken)
    {
        var answer = await context.ExecuteAsync(candidate, _ => null, [ServerInfo], cancellationToken);
        if (answer.Replies is not { } replies)
        {
            return StepOutcome.Skipped(answer.Reason);
        }

        var requested = Entries[^1] with { CandidateClock = ServerInfo.Read(replies[0]).ClockMilliseconds };
        var change = Annotation.To([.. Entries.SkipLast(1), requested]);
        try
        {
            var metadata = new V1ObjectMeta { Name = set.Name, NamespaceProperty = set.Namespace };
            var live = await LiveObjects.FindAsync<V1StatefulSet>(context.Kubernetes, metadata, cancellationToken);
            if (Of(live).Last is { } last && !Entries.Contains(last) && last != Previous)
            {
                return StepOutcome.Skipped($"another failover was recorded on StatefulSet {set} meanwhile");
            }

            var step = new ChangeStatefulSet(set, [change], purpose);
            return await (step with { ResourceVersion = live?.Metadata.ResourceVersion })
                .ExecuteAsync(context.Kubernetes, cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            return LiveObjects.ToOutcome(e, purpose);
        }
    }

    public override string ToString() => Annotation.Codec.Format(Entries)!;
}

/// <summary>One failover of a shard, which the operator requested or observed.</summary>
/// <param name="Candidate">The replica to be promoted.</param>
/// <param name="Master">The master to be replaced.</param>
/// <param name="At">When the operator requested or first observed the failover.</param>
public sealed record FailoverEntry(NodeId Candidate, NodeId Master, DateTimeOffset At)
{
    const string Failed = "failed";

    /// <summary>
    /// <see cref="At"/> by the candidate's clock, in Unix milliseconds; null in entries written by earlier releases.
    /// </summary>
    public long? CandidateClock { get; init; }

    /// <summary>For a handover, the candidate's current epoch before it asked for votes. Otherwise null.</summary>
    public long? EpochBefore { get; init; }

    /// <summary>Whether the handover was reported as failed.</summary>
    public bool HasFailed { get; init; }

    /// <summary>
    /// Returns the latest time at which the failover can have happened, by this reconcile's clock. The operator's clock
    /// may have jumped, or another operator may have written the entry, so its age is capped at the time elapsed on the
    /// candidate's clock. A candidate's clock that was set back is ignored.
    /// </summary>
    public DateTimeOffset LatestTime(ClusterView view) =>
        view.Find(Candidate)?.Server.Info.ClockMilliseconds - CandidateClock is >= 0 and var passed
        && passed < (view.Observation.At - At).TotalMilliseconds
            ? view.Observation.At - TimeSpan.FromMilliseconds(passed)
            : At;

    /// <summary>Parses one entry of the slotwise.dev/failover annotation; returns null if it is malformed.</summary>
    public static FailoverEntry? Parse(string? entry) =>
        entry?.Split(' ') is [var candidate, var master, var at, .. var rest]
        && NodeId.TryParse(candidate, out var candidateId)
        && NodeId.TryParse(master, out var masterId)
        && DateTimeOffset.TryParse(at, CultureInfo.InvariantCulture, out var time)
            ? new FailoverEntry(candidateId, masterId, time)
            {
                CandidateClock = ParseNumber(rest, 0),
                EpochBefore = ParseNumber(rest, 1),
                HasFailed = rest.ElementAtOrDefault(2) == Failed,
            }
            : null;

    public override string ToString() =>
        $"{Candidate} {Master} {At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'} {CandidateClock} {EpochBefore}".TrimEnd()
        + (HasFailed ? $" {Failed}" : "");

    static long? ParseNumber(string[] fields, int index) =>
        long.TryParse(fields.ElementAtOrDefault(index), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
}
