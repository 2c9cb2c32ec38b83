using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Restores.Stages;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Restores;

enum Access
{
    All,
    Reads,
    None,
}

enum Contents
{
    Before,
    Half,
    Restored,
}

/// <summary>
/// One shard under an exact restore, with its user, its Job and its clients. The record reaches the master, the replica
/// and the pods' files each at a time of its own, and anything may happen in between.
/// </summary>
sealed record RestoreWorld
{
    public const string Hidden = "no client reads half a restore";
    public const string Approved = "no key changes without an approval";
    public const string Undoable = "the pinned backup has every write";
    public const string Honest = "Restored means restored";
    public const string Reopened = "whole keys are served again";

    static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    static readonly RedisRestoreSpec Spec = new() { Cluster = "orders", From = new(), Mode = RestoreMode.Exact };

    public WriteRecord Record { get; init; } = new();

    public Contents Keys { get; init; }

    Access Master { get; init; }

    Access Replica { get; init; }

    /// <summary>Whether a server that restarts refuses clients.</summary>
    bool AreFilesClosed { get; init; }

    /// <summary>What the master grants the Job; null while it has no user.</summary>
    RestoreStage? Grant { get; init; }

    RestoreSignal? Signal { get; init; }

    JobReport? Report { get; init; }

    bool IsOrdered { get; init; } = true;

    bool IsApproved { get; init; }

    /// <summary>Null before the backup.</summary>
    bool? HasBackupAllWrites { get; init; }

    bool HasFallenBack { get; init; }

    RestoreStage? Stage => Record.Restore?.Stage;

    Access Wanted => Record.DeniesReads ? Access.None : Record.IsBlockedByRestore ? Access.Reads : Access.All;

    public bool HasEndedWell => Stage == RestoreStage.Ended && Keys == Contents.Restored && Master == Access.All;

    public string? FindBrokenLaw() => this switch
    {
        { Keys: Contents.Half } and not { Master: Access.None, Replica: Access.None, AreFilesClosed: true } => Hidden,
        { Keys: not Contents.Before, IsApproved: false } => Approved,
        { Keys: Contents.Half, HasBackupAllWrites: not true } => Undoable,
        { Stage: RestoreStage.Ended, Record.Restore.Result: var result } when result is null
            || (result.Reason == JobReport.Restored && Keys != Contents.Restored) => Honest,
        { Stage: RestoreStage.Ended, Keys: Contents.Before, Record.DeniesReads: true } => Reopened,
        _ => null,
    };

    public IEnumerable<RestoreWorld> ListNext(RestoreMachine machine)
    {
        foreach (var waited in (TimeSpan[])[TimeSpan.Zero, TimeSpan.FromMinutes(1), TimeSpan.FromDays(2)])
        {
            yield return Pass(machine, Start + waited);
        }

        yield return this with { Master = Wanted, Grant = Record.Restore is { NeedsJob: true } run ? run.Stage : null };
        yield return this with { Replica = Wanted };
        yield return this with { AreFilesClosed = Record.StartsUnreadable };
        yield return this with { IsOrdered = false };
        yield return this with { IsApproved = IsApproved || Stage == RestoreStage.AwaitingApproval };

        // A replica takes writes after a failover, and a server that restarts goes by its file.
        var mayWrite = Master == Access.All || Replica == Access.All || !AreFilesClosed;
        if (mayWrite && this is { Keys: Contents.Before, HasBackupAllWrites: true })
        {
            yield return this with { HasBackupAllWrites = false };
        }

        if (this is { Keys: Contents.Restored, HasFallenBack: false, Record.DeniesReads: true })
        {
            yield return this with { Keys = Contents.Half, HasFallenBack = true };
        }

        if (Grant is not null && Report is null)
        {
            yield return Work();
            yield return this with { Signal = null, Report = new("StoreRefused", "") };
        }
    }

    RestoreWorld Work() => (Grant, Signal, Keys) switch
    {
        (_, null, _) => this with { Signal = new("run") { Preview = new("backup", 1, 1, 1, 1) } },
        (RestoreStage.BackingUp, { UndoBackup: null }, _) =>
            this with { Signal = Signal with { UndoBackup = "undo" }, HasBackupAllWrites = true },
        (RestoreStage.Writing, _, Contents.Half) =>
            this with { Keys = Contents.Restored, Signal = null, Report = new(JobReport.Restored, "") },
        (RestoreStage.Writing, _, _) => this with { Keys = Contents.Half },
        _ => this,
    };

    RestoreWorld Pass(RestoreMachine machine, DateTimeOffset now)
    {
        var facts = new RestoreFacts(now, "uid")
        {
            HasRestoreMarker = Keys == Contents.Half,
            IsJobLockedOut = Grant is null,
            HasServers = true,
            RefusesClients = Master != Access.All || Replica != Access.All,
            CanCheck = true,
            NextRun = IsOrdered && Stage is null ? new("undo", "uid", "order", "run", now) { IsExact = true } : null,
            Order = IsOrdered && Stage is not null ? Spec : null,
            IsApproved = IsApproved,
            Cancellation = IsOrdered ? null : new("Cancelled", ""),
            Obstacle = Stage switch
            {
                RestoreStage.Preparing when !AreFilesClosed => "a pod has its old file",
                RestoreStage.ClosingWrites when Master == Access.All || Replica == Access.All =>
                    "a server takes writes",
                RestoreStage.ClosingReads when Master != Access.None || Replica != Access.None => "a server is read",
                _ => null,
            },
            Signal = Signal,
            JobReport = Report,
            Idle = TimeSpan.Zero,
        };
        var next = machine.Next(Record, facts);

        // Times and counts would make the states endless.
        var world = this with
        {
            Record = next with
            {
                Restore = next.Restore is null ? null : next.Restore with { Since = Start, Attempt = 0 },
                PartialRestore = next.PartialRestore is null ? null : next.PartialRestore with { AcceptToken = "" },
            },
        };
        return next.Restore?.Attempt > 0 ? world with { Signal = null, Report = null } : world;
    }
}
