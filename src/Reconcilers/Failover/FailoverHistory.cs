using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// The failovers of a shard that servers may still remember, as noted on its StatefulSet. Those that the operator asks
/// for are noted before it asks, those of others when they are first seen. So the next one does not come too soon, even
/// if the operator restarts in between.
/// </summary>
/// <param name="Notes">The oldest first.</param>
public sealed record FailoverHistory(IReadOnlyList<FailoverNote> Notes)
{
    public static readonly Annotation<IReadOnlyList<FailoverNote>> Annotation = new(
        "slotwise.dev/failover",
        Carrier.StatefulSet,
        Lasts.WithObject,
        Codecs.List(", ", Codecs.Of(FailoverNote.Parse)));

    /// <summary>
    /// Four times the longest cluster-node-timeout that may be configured: no server remembers an older election.
    /// </summary>
    internal static readonly TimeSpan Memory = TimeSpan.FromMinutes(4);

    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");

    /// <summary>The last note before <see cref="With"/> added one, even if that one is dropped as too old.</summary>
    FailoverNote? Previous { get; init; }

    public FailoverNote? Last => Notes.Count == 0 ? null : Notes[^1];

    /// <summary>What is noted on the set. Notes that cannot be read are left out.</summary>
    public static FailoverHistory Of(V1StatefulSet? set) => new(Annotation.Read(set) ?? []);

    /// <summary>The last failover in which the node was to become master; null where none is noted.</summary>
    public FailoverNote? LastOf(NodeId candidate) => Notes.LastOrDefault(note => note.Candidate == candidate);

    /// <summary>The same history with one more failover, without those that no server remembers by then.</summary>
    public FailoverHistory With(FailoverNote note) =>
        new([.. Notes.Where(earlier => note.At - earlier.At < Memory), note]) { Previous = Last };

    /// <summary>
    /// Writes the history to the set, unless a failover is noted there that it lacks: the cache may be behind, or
    /// another operator at work. The version of the object keeps others from writing in between. The last note gets
    /// the time of the candidate's clock.
    /// </summary>
    public async Task<StepOutcome> NoteAsync(
        ObjectReference set,
        ServerReference candidate,
        string purpose,
        StepContext context,
        CancellationToken cancellationToken)
    {
        var (replies, reason) = await context.ExecuteAsync(candidate, _ => null, [ServerInfo], cancellationToken);
        if (replies is null)
        {
            return StepOutcome.Skipped(reason);
        }

        var asked = Notes[^1] with { CandidateClock = ServerInfo.Read(replies[0]).ClockMilliseconds };
        var change = Annotation.To([.. Notes.SkipLast(1), asked]);
        try
        {
            var metadata = new V1ObjectMeta { Name = set.Name, NamespaceProperty = set.Namespace };
            var live = await LiveObjects.FindAsync<V1StatefulSet>(context.Kubernetes, metadata, cancellationToken);
            if (Of(live).Last is { } last && !Notes.Contains(last) && last != Previous)
            {
                return StepOutcome.Skipped($"another failover was recorded on StatefulSet {set} meanwhile");
            }

            var note = new ChangeStatefulSet(set, [change], purpose);
            return await (note with { ResourceVersion = live?.Metadata.ResourceVersion })
                .ExecuteAsync(context.Kubernetes, cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            return LiveObjects.Explain(e, purpose);
        }
    }

    /// <summary>As it is noted.</summary>
    public override string ToString() => Annotation.Codec.Format(Notes)!;
}

/// <summary>One failover of a shard: the operator asked for it, or saw that it had happened.</summary>
/// <param name="Candidate">The replica that was to become master.</param>
/// <param name="Master">The master that it was to replace.</param>
/// <param name="At">When the operator asked for it or first saw it.</param>
public sealed record FailoverNote(NodeId Candidate, NodeId Master, DateTimeOffset At)
{
    const string Failed = "failed";

    /// <summary>
    /// The same moment by the candidate's clock, in milliseconds since 1970; null in notes of earlier releases.
    /// </summary>
    public long? CandidateClock { get; init; }

    /// <summary>For a handover, the candidate's current epoch before it asked for votes. Otherwise null.</summary>
    public long? EpochBefore { get; init; }

    /// <summary>Whether the handover was reported as failed.</summary>
    public bool HasFailed { get; init; }

    /// <summary>
    /// When it happened at the latest, by the clock of this pass. The operator's clock may have jumped since, or
    /// another operator with another clock wrote the note. So the note is only as old as the candidate's clock
    /// confirms. A candidate whose clock was set back confirms nothing, and delays nothing.
    /// </summary>
    public DateTimeOffset Latest(ClusterView view) =>
        view.Find(Candidate)?.Server.Info.ClockMilliseconds - CandidateClock is >= 0 and var passed
        && passed < (view.Observation.At - At).TotalMilliseconds
            ? view.Observation.At - TimeSpan.FromMilliseconds(passed)
            : At;

    /// <summary>Reads a note; null where it cannot be read.</summary>
    public static FailoverNote? Parse(string? note) =>
        note?.Split(' ') is [var candidate, var master, var at, .. var rest]
        && NodeId.TryParse(candidate, out var candidateId)
        && NodeId.TryParse(master, out var masterId)
        && DateTimeOffset.TryParse(at, CultureInfo.InvariantCulture, out var time)
            ? new FailoverNote(candidateId, masterId, time)
            {
                CandidateClock = ParseNumber(rest, 0),
                EpochBefore = ParseNumber(rest, 1),
                HasFailed = rest.ElementAtOrDefault(2) == Failed,
            }
            : null;

    /// <summary>As it is noted.</summary>
    public override string ToString() =>
        $"{Candidate} {Master} {At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'} {CandidateClock} {EpochBefore}".TrimEnd()
        + (HasFailed ? $" {Failed}" : "");

    static long? ParseNumber(string[] words, int index) =>
        long.TryParse(words.ElementAtOrDefault(index), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
}
