namespace Slotwise.Reconcilers.State;

/// <summary>Takes the <see cref="CatchUp"/> in a <see cref="WriteRecord"/> one stage further.</summary>
sealed class CatchUpCourse(ClusterView view, WriteRecord record, bool isReportFresh)
{
    readonly ClusterObservation _seen = view.Observation;
    readonly FollowReport? _report = view.Observation.Follower.Report;

    /// <summary>The follower gets no orders then, so readers would be kept out for nothing.</summary>
    public bool IsSpecInvalid { get; init; }

    /// <summary>The masters with slots that are known to lack a <see cref="HalfMark"/>.</summary>
    public IEnumerable<Member> Unmarked => Owners.Where(master => _seen.HalfMarked?.Contains(master.Id) == false);

    /// <summary>
    /// What the next stage waits for; null for nothing. A server that does not answer is not waited for, as a standby
    /// without one replica must go on following.
    /// </summary>
    public string? Obstacle => record.CatchUp?.Stage switch
    {
        CatchUpStage.Copying => "see the condition Following",
        CatchUpStage.Opening when _seen.HalfMarked is not [] || view.Members.Count == 0 => "removing the marks",
        CatchUpStage.Opening when view.Members.Any(MayTakeOverWithMark) => "waiting for a failover",

        // A promotion waits for no replica that has lost its link.
        CatchUpStage.Opening => FindLateReplica((info, master) =>
            (Follows || info.IsMasterLinkUp) && info.FunctionLibraries > master.FunctionLibraries),
        _ when !view.MastersAgree || _seen.HalfMarked is null => "not every slot has a master that answers",
        CatchUpStage.Preparing when !IsFollowerReady => "the follower cannot go on: see the condition Following",
        CatchUpStage.Preparing => RestoreFacts.FindOldFile(view),
        _ when view.Members.FirstOrDefault(LetsClientsRead) is { } open => $"{open} has not closed its users yet",
        _ when Unmarked.FirstOrDefault() is { } master => $"{master} lacks the mark of the restore",
        _ => FindLateReplica((info, master) =>
            info.IsMasterLinkUp && info.FunctionLibraries < master.FunctionLibraries),
    };

    IEnumerable<Member> Owners => view.Masters.Where(master => !master.Server.Slots.IsEmpty);

    bool IsMarked => Owners.Any(master => _seen.HalfMarked?.Contains(master.Id) == true);

    bool Follows => record.Stage == FollowStage.Following;

    bool CanBegin => Follows && !IsSpecInvalid;

    bool IsFollowerReady => isReportFresh && _report!.CanCatchUp;

    public WriteRecord Advance()
    {
        var next = FindNext();
        if (Follows || next is not { MayBeHalf: true })
        {
            return record with { CatchUp = next };
        }

        // After a forced promotion, nothing brings the rest.
        var half = HalfRestore.Begin(_seen.Cluster, _seen.At, choice: "", undoBackup: null);
        return record with { CatchUp = null, Half = half with { HasBegun = true } };
    }

    CatchUp? FindNext() => (record.CatchUp, CanBegin ? _report?.CatchesUpSince : null) switch
    {
        // A shard has come back from a file or a replica of the middle of a catch-up.
        (null or { Stage: CatchUpStage.Preparing }, var request) when Follows && IsMarked =>
            new(request ?? _report?.At ?? _seen.At, CatchUpStage.Closing) { MayBeHalf = true },
        (null, { } request) => new(request, CatchUpStage.Preparing),
        (null, _) => null,
        ({ Stage: CatchUpStage.Opening }, { } request) when IsFollowerReady => new(request, CatchUpStage.Closing),
        ({ Stage: CatchUpStage.Opening } now, _) => Obstacle is null ? null : now,
        (var now, { } request) when now.Since != request => now with
        {
            Since = request,
            Stage = now.Stage == CatchUpStage.Preparing ? now.Stage : CatchUpStage.Closing,
        },

        // The source or the follower was lost before a key changed.
        ({ Stage: CatchUpStage.Closing, MayBeHalf: false } now, _) when !IsFollowerReady =>
            new(now.Since, CatchUpStage.Opening),
        var (now, _) when HasArrived(now) || (!CanBegin && !now.MayBeHalf) =>
            now.Stage == CatchUpStage.Preparing ? null : new(now.Since, CatchUpStage.Opening),
        var (now, _) when Obstacle is not null => now,
        ({ Stage: CatchUpStage.Preparing } now, _) => now with { Stage = CatchUpStage.Closing },
        var (now, _) => now with { Stage = CatchUpStage.Copying, MayBeHalf = true },
    };

    bool HasArrived(CatchUp catchUp) => _report is { CatchesUpSince: null } && _report.SyncedAt > catchUp.Since;

    /// <summary>Replicas are not asked for the mark, which is a second library beside its trace.</summary>
    bool MayTakeOverWithMark(Member replica) =>
        replica.Server is { Myself.MasterId: { } id, Info.FunctionLibraries: > 1 } && view.Find(id) is null;

    /// <summary>The mark comes before the restored keys and goes after them, so libraries show a lag.</summary>
    string? FindLateReplica(Func<RedisInfo, RedisInfo, bool> isLate) => (
        from replica in view.Members
        where replica.Server.Myself.MasterId is { } id && view.Find(id) is { } master
            && isLate(replica.Server.Info, master.Server.Info)
        select $"{replica} is behind its master; if that lasts, delete its pod").FirstOrDefault();

    /// <summary>Users that were made by hand cannot be closed. The condition ReadOnly names them.</summary>
    bool LetsClientsRead(Member member) => (member.Server.Users ?? ClientUsers.Open.Users).Any(user =>
        (user.Name == AclUser.Default || view.Spec.Users.Any(known => known.Name == user.Name))
        && !ClosedWrites.HidesKeys(user));
}
