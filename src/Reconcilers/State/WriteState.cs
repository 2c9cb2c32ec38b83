using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.State;

/// <summary>The <see cref="WriteRecord"/> as it is, and as it has to be next.</summary>
public sealed class WriteState
{
    static readonly WriteRecord Open = new();

    readonly ClusterView _view;

    WriteState(ClusterView view)
    {
        _view = view;
        var stored = WriteRecord.Read(view.Observation.CredentialsSecret);
        Now = stored ?? Open;
        var next = Advance(NoteHandover(Now));
        var isClosed = view.Spec.ReadOnly == true || next.IsHandedOver || next.Stage == FollowStage.Following;
        next = next with { IsReadOnly = isClosed, IsUnchanged = next.IsUnchanged && isClosed };
        Next = stored is null && next == Open ? null : next;
    }

    public WriteRecord Now { get; }

    /// <summary>Null for a cluster that has always been open.</summary>
    public WriteRecord? Next { get; }

    public FollowReport? Report => _view.Observation.Follower.Report;

    public bool IsReportFresh => _view.Observation.At - Report?.At < FollowReport.StaleAfter;

    /// <summary>The age of the oldest write that may be missing; before the first copy, the time since its start.</summary>
    public TimeSpan Lag =>
        (IsReportFresh ? Report!.At : _view.Observation.At) - (Report?.SyncedAt ?? Now.FollowsSince) ?? default;

    /// <summary>The users of clients that some server has not closed.</summary>
    public IEnumerable<string> Writers =>
        from member in _view.Members
        from user in member.Server.Users ?? ClientUsers.Open.Users
        where !Credentials.IsOwn(user) && !ClosedWrites.Holds(user) && !user.RuleWords.Contains("off")
        group user by user.Name into namesakes
        select namesakes.Key;

    /// <summary>Whether a server has yet to be opened.</summary>
    public bool IsOpening =>
        !Now.IsReadOnly && _view.Members.Any(member => member.Server.Users?.Any(ClosedWrites.Holds) == true);

    public static WriteState Of(ClusterView view) => view.GetOrDerive(nameof(WriteState), view => new WriteState(view));

    /// <summary>Whether a follower has closed the server, and the users do not keep it closed yet.</summary>
    public bool NeedsBar(Member member) =>
        WriteBar.Read(member.Server.Config) is >= WriteBar.Tentative and var bar
        && (bar != Now.OwnToken || (Now.IsReadOnly && Writers.Any()));

    WriteRecord NoteHandover(WriteRecord record)
    {
        var bar = _view.Members.Select(member => WriteBar.Read(member.Server.Config)).DefaultIfEmpty().Max();
        record = bar >= WriteBar.FirstToken && bar != record.OwnToken
            ? record with { OwnToken = bar, IsHandedOver = true, IsUnchanged = record.Stage != FollowStage.Following }
            : record;
        return record with { IsHandedOver = record.IsHandedOver && _view.Spec.ReadOnly != true };
    }

    WriteRecord Advance(WriteRecord record)
    {
        var (seen, wanted) = (_view.Observation, _view.Spec.Follow);
        var follow = wanted is null ? null : wanted with { Promote = null };
        var ended = record with { Stage = FollowStage.None, Follow = null, SourceToken = null };
        return record.Stage switch
        {
            FollowStage.Following when Report is { Phase: FollowPhase.Promoted } => Promote(record, isForced: false),
            FollowStage.Following when wanted?.Promote == Promotion.Force => Promote(record, isForced: true),

            // An empty cluster is no second copy. The report is a key too.
            FollowStage.Following when wanted is null && Report?.Source is null && HasAtMost(Report is null ? 0 : 1) =>
                ended,
            FollowStage.Following => record with
            {
                // Only the source that was closed can be opened again.
                Follow = Report?.Phase >= FollowPhase.Closing && follow?.SourceName != record.Follow?.SourceName
                    ? record.Follow
                    : follow ?? record.Follow,
                IsUnchanged = record.IsUnchanged && Report?.Source is null,
            },
            _ when wanted is not null && MayBegin(record, wanted) => ended with
            {
                Stage = FollowStage.Following,
                Follow = follow,
                Run = ContentHash.Of($"{seen.Cluster.Metadata.Uid} {seen.At:O}"),
                FollowsSince = seen.At,
            },
            FollowStage.Cleaning when seen.Follower is { IsReportRead: true, Report: null } =>
                record with { Stage = FollowStage.Promoted },
            FollowStage.Promoted when wanted is null => ended,
            _ => follow?.SourceName == record.Follow?.SourceName ? record with { Follow = follow } : record,
        };
    }

    /// <summary>A cluster that serves writers is never closed by <c>spec.follow</c> alone, as by a revert in Git.</summary>
    bool MayBegin(WriteRecord record, RedisClusterFollow wanted)
    {
        var (isFirst, seen) = (record.Stage == FollowStage.None, _view.Observation);
        var isUnused = isFirst && (seen is { CredentialsSecret: null, WasFormed: false } || HasAtMost(0));
        return (isFirst || wanted.Promote is null) && !RestoreState.Of(_view).WasClosed
            && (isUnused || record.IsReadOnly || _view.Spec.ReadOnly == true);
    }

    bool HasAtMost(int keys) =>
        _view.IsFormed && !_view.Masters.Any(master => master.Server.Info.IsLoading)
        && _view.Masters.Sum(master => master.Server.Info.KeyCount) <= keys;

    WriteRecord Promote(WriteRecord record, bool isForced)
    {
        var source = record.Follow!.SourceName;
        var loss = Report switch
        {
            null => "the follower has left no report, so any key may be missing",
            { SyncedAt: null } => "the first copy was not complete, so any key may be missing",
            _ => $"writes after {Report.SyncedAt:yyyy-MM-dd HH:mm:ss} UTC may be lost, and at least "
                + $"{ByteText.Of(Report.LagBytes)} were still on their way",
        };
        var result = isForced ? $"{loss}; {source} was not closed: keep writers away from it"
            : Report!.Token is null ? $"every write has arrived; {source} is still open: keep writers away from it"
            : $"every write has arrived, and {source} refuses writes";
        return record with
        {
            Stage = FollowStage.Cleaning,
            Result = $"promoted at {_view.Observation.At:yyyy-MM-dd HH:mm:ss} UTC: {result}",
            WasForced = isForced,
            SourceToken = Report?.Token,
            IsHandedOver = false,
            IsUnchanged = false,
        };
    }
}
