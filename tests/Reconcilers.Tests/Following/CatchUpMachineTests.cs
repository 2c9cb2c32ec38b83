using Slotwise.Reconcilers.Following.Stages;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Restores;

namespace Slotwise.Reconcilers.Tests.Following;

public sealed class CatchUpMachineTests
{
    const string Hidden = "no client reads half a restore";
    const string Unmarked = "whole keys that are served have no mark";

    static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    [Fact]
    public void No_order_of_events_breaks_a_law() => Assert.Null(FindBrokenLaw(CatchUpMachine.Standard));

    /// <summary>Each mutant has one wrong row in its table.</summary>
    [Theory]
    [InlineData(null, CatchUpTrigger.Asked, CatchUpStage.Closing, Hidden)]
    [InlineData(CatchUpStage.Preparing, CatchUpTrigger.Done, CatchUpStage.Copying, Hidden)]
    [InlineData(CatchUpStage.Closing, CatchUpTrigger.Done, CatchUpStage.Opening, StateSearch.NeverEnds)]
    [InlineData(CatchUpStage.Closing, CatchUpTrigger.Withdrawn, null, Unmarked)]
    [InlineData(CatchUpStage.Copying, CatchUpTrigger.Asked, CatchUpStage.Preparing, Unmarked)]
    [InlineData(CatchUpStage.Copying, CatchUpTrigger.Arrived, null, Unmarked)]
    [InlineData(CatchUpStage.Opening, CatchUpTrigger.Asked, CatchUpStage.Copying, Hidden)]
    public void A_mutant_breaks_its_law(CatchUpStage? from, CatchUpTrigger on, CatchUpStage? to, string law)
    {
        var table = CatchUpMachine.Standard.Transitions
            .Select(row => (row.From, row.On) == (from, on) ? (from, on, to) : row);

        Assert.Equal(law, FindBrokenLaw(new([.. table])));
    }

    [Fact]
    public void A_mark_closes_a_standby_that_knows_of_no_restore()
    {
        var facts = new CatchUpFacts(Start, "uid") { HasRestoreMarker = true };

        var next = CatchUpMachine.Standard.Next(new() { Stage = FollowStage.Following }, facts);

        Assert.Equal(new CatchUp(Start, CatchUpStage.Closing) { MayBePartial = true }, next.CatchUp);
    }

    static string? FindBrokenLaw(CatchUpMachine machine) => StateSearch.FindBrokenLaw(
        new Standby(), world => world.ListNext(machine), world => world.FindBrokenLaw(), world => world.HasEndedWell);

    /// <summary>
    /// A standby whose source is restored up to twice, and that may be promoted by force at any time.
    /// </summary>
    sealed record Standby
    {
        WriteRecord Record { get; init; } = new() { Stage = FollowStage.Following };

        Contents Keys { get; init; }

        bool IsClosed { get; init; }

        bool AreFilesClosed { get; init; }

        bool IsMarked { get; init; }

        /// <summary>How many restores the source has had. Each stands for the time of the follower's request.</summary>
        int Restores { get; init; }

        bool IsAsking { get; init; }

        bool HasSource { get; init; } = true;

        CatchUpStage? Stage => Record.CatchUp?.Stage;

        public bool HasEndedWell => Keys == Contents.Restored && !IsClosed;

        public string? FindBrokenLaw() =>
            Keys == Contents.Half && !(IsClosed && AreFilesClosed && IsMarked) ? Hidden
            : IsMarked && !Record.DeniesReads ? Unmarked
            : null;

        public IEnumerable<Standby> ListNext(CatchUpMachine machine)
        {
            yield return this with { Record = machine.Next(Record, ReadFacts()) };
            yield return this with { IsClosed = Record.DeniesReads };
            yield return this with { AreFilesClosed = Record.StartsUnreadable };
            yield return this with { HasSource = !HasSource };
            yield return this with { Record = Record with { Stage = FollowStage.Promoted } };
            yield return Stage switch
            {
                CatchUpStage.Closing or CatchUpStage.Copying => this with { IsMarked = true },
                CatchUpStage.Opening => this with { IsMarked = false },
                _ => this,
            };
            if (Restores < 2)
            {
                yield return this with { Restores = Restores + 1, IsAsking = true };
            }

            // The follower writes only on an order for its own request.
            if (Record is { Stage: FollowStage.Following, CatchUp: { Stage: CatchUpStage.Copying } order }
                && IsAsking && HasSource && order.Since == Start.AddHours(Restores))
            {
                yield return Keys == Contents.Half
                    ? this with { Keys = Contents.Restored, IsAsking = false }
                    : this with { Keys = Contents.Half };
            }
        }

        CatchUpFacts ReadFacts() => new(Start, "uid")
        {
            HasRestoreMarker = IsMarked,
            ReportedAt = Start,
            Request = IsAsking ? Start.AddHours(Restores) : null,
            SyncedAt = IsAsking ? Start : Start.AddHours(Restores).AddMinutes(1),
            IsFollowerReady = IsAsking && HasSource,
            IsStagePending = Stage switch
            {
                CatchUpStage.Preparing => !AreFilesClosed || !HasSource,
                CatchUpStage.Closing => !IsClosed || !IsMarked,
                CatchUpStage.Opening => IsMarked,
                _ => true,
            },
        };
    }
}
