using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Restores.Stages;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Restores;

public sealed class RestoreMachineTests
{
    static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    static readonly RestoreRun Missing = new("undo", "uid", "order", "run", Start);
    static readonly PartialRestore Half = new("yes", "", "pinned") { HasBegun = true };

    static readonly RestoreFacts Counted = new(Start, "uid")
    {
        HasRestoreMarker = false,
        HasServers = true,
        Order = new() { Cluster = "orders", From = new() },
        Signal = new("run") { Preview = new("backup", 1, 0, 0, 0) },
    };

    public static TheoryData<string> Cases => [.. Rows.Keys];

    /// <summary>What <see cref="RestoreWorld"/> lacks: other modes, a second restore, and the limits.</summary>
    static Dictionary<string, (WriteRecord Record, RestoreFacts Facts, string Next)> Rows => new()
    {
        ["Missing writes unasked"] = (At(RestoreStage.Checking), Counted, "Writing"),
        ["Missing asks where it may be a repetition"] =
            (At(RestoreStage.Checking), Counted with { ApprovalReason = "why" }, "AwaitingApproval"),
        ["Missing closes nothing"] = (At(RestoreStage.AwaitingApproval), Counted with { IsApproved = true }, "Writing"),
        ["a dry run ends with its count"] =
            (At(RestoreStage.Checking),
                Counted with { Order = Counted.Order! with { DryRun = true } },
                "Ending Completed"),
        ["a restore over half another makes no backup"] =
            (At(RestoreStage.ClosingWrites, isExact: true) with { PartialRestore = Half }, Counted,
                "ClosingReads half"),
        ["writes are not closed for long"] = (
            At(RestoreStage.ClosingWrites, isExact: true),
            Counted with { Obstacle = "a pod is silent", Now = Start.AddMinutes(6) },
            "Ending TimedOut"),
        ["half a restore never times out"] = (
            At(RestoreStage.Writing, isExact: true) with { PartialRestore = Half },
            Counted with { JobReport = new("BadFile", ""), Now = Start.AddDays(9) },
            "Writing half"),
        ["Missing ends with its Job"] =
            (At(RestoreStage.Writing), Counted with { JobReport = new("BadFile", "") }, "Ending BadFile"),
        ["a failure that may pass is waited out"] =
            (At(RestoreStage.Writing), Counted with { JobReport = new("Any", "") { IsTransient = true } }, "Writing"),
        ["a mark closes a cluster without a restore"] = (new(), Counted with { HasRestoreMarker = true }, "half"),
        ["accepted keys open once their marks are gone"] =
            (new() { PartialRestore = Half }, Counted with { IsAccepted = true }, ""),
        ["a shard that falls back after the opening is not overwritten"] = (
            new()
            {
                Restore = Missing with
                {
                    IsExact = true,
                    Stage = RestoreStage.Ending,
                    Result = new(JobReport.Restored, ""),
                },
                PartialRestore = Half with { UndoBackup = null },
            },
            Counted with { HasRestoreMarker = true, IsJobLockedOut = true },
            "Ended HalfRestored half"),
    };

    [Fact]
    public void No_order_of_events_breaks_a_law() => Assert.Null(FindBrokenLaw(RestoreMachine.Standard));

    /// <summary>Each mutant has one wrong row in its table.</summary>
    [Theory]
    [InlineData("Checking NeedsApproval Preparing", RestoreWorld.Approved)]
    [InlineData("AwaitingApproval ApprovedExact Writing", RestoreWorld.Hidden)]
    [InlineData("AwaitingApproval ApprovedExact ClosingWrites", RestoreWorld.Hidden)]
    [InlineData("Preparing Done BackingUp", RestoreWorld.Undoable)]
    [InlineData("ClosingWrites Done ClosingReads", StateSearch.NeverEnds)]
    [InlineData("BackingUp Done Writing", RestoreWorld.Hidden)]
    [InlineData("Writing Failed Ended", RestoreWorld.Reopened)]
    [InlineData("Writing Done Ended", RestoreWorld.Honest)]
    [InlineData("Ending ShardFellBack Ended", RestoreWorld.Honest)]
    public void A_mutant_breaks_its_law(string row, string law)
    {
        var words = row.Split(' ');
        var (from, on) = (Enum.Parse<RestoreStage>(words[0]), Enum.Parse<RestoreTrigger>(words[1]));
        var table = RestoreMachine.Standard.Transitions
            .Select(one => (one.From, one.On) == (from, on) ? (from, on, Enum.Parse<RestoreStage>(words[2])) : one);

        Assert.Equal(law, FindBrokenLaw(new([.. table])));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Facts_lead_to_a_stage(string name)
    {
        var (record, facts, expected) = Rows[name];

        var next = RestoreMachine.Standard.Next(record, facts);

        string?[] words =
            [next.Restore?.Stage.ToString(), next.Restore?.Result?.Reason, next.PartialRestore is null ? null : "half"];
        Assert.Equal(expected, string.Join(' ', words.OfType<string>()));
    }

    [Fact]
    public void Missing_gives_its_Job_the_count_of_the_check_and_takes_the_counts_of_the_result()
    {
        var run = Missing with { Stage = RestoreStage.Writing, Preview = new("backup", Added: 7, 0, 0, Kept: 3) };
        var report = new JobReport(JobReport.Restored, "") { Counts = new(Added: 6, Kept: 4) };

        var next = RestoreMachine.Standard.Next(new() { Restore = run }, Counted with { JobReport = report });

        Assert.Equal(3, RestoreGrant.Find([$"user {RestoreGrant.User} on{run.JobRules}"])!.Kept);
        Assert.Equal(new("backup", Added: 6, 0, 0, Kept: 4), next.Restore!.Preview);
    }

    static WriteRecord At(RestoreStage stage, bool isExact = false) =>
        new() { Restore = Missing with { Stage = stage, IsExact = isExact } };

    static string? FindBrokenLaw(RestoreMachine machine) => StateSearch.FindBrokenLaw(
        new RestoreWorld(),
        world => world.ListNext(machine),
        world => world.FindBrokenLaw(),
        world => world.HasEndedWell);
}
