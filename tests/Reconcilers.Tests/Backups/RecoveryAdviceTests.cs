using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Backups;

public sealed class RecoveryAdviceTests
{
    static readonly BackupStore Store = new() { Volume = new() { ClaimName = "backups" } };
    static readonly RedisClusterRestore Latest = new() { Store = Store, Time = "latest" };
    static readonly JobReport Restored = new(JobReport.Restored, "") { SuggestedId = "right" };

    [Theory]
    [InlineData("old", null)]
    [InlineData(null, "2027-01-12T09:41:07Z")]
    public void A_named_source_warns_only_of_a_successor_and_until_the_manifest_says_latest(string? id, string? time)
    {
        var named = Latest with { Id = id, Time = time };
        var first = Restored with { WasExplicit = true, LargerBackup = "fuller" };
        var second = first with { SuccessorWrites = "later" };

        Assert.Null(Advise(named, first));
        Assert.Matches("^NewerHistory: later.* --id right --mode Exact.*/orders right", Advise(named, second));
        Assert.Null(Advise(Latest, second));
    }

    [Fact]
    public void Fuller_keys_do_not_hide_newer_ones() => Assert.StartsWith(
        "FullerBackup: fuller; newer",
        Advise(Latest, Restored with { LargerBackup = "fuller", NewerHistory = "newer" }));

    [Fact]
    public void No_command_is_offered_that_would_read_another_store() => Assert.DoesNotContain(
        "slotwise ",
        Advise(Latest with { Store = Store with { Prefix = "old" } }, Restored with { LargerBackup = "f" }));

    static string? Advise(RedisClusterRestore source, JobReport result)
    {
        var view = Given.Cluster(1).MadeFrom(spec => spec with { Backup = new() { Store = Store } }).Build();
        return new RecoveryAdvice(view, source, result).Find() is { } advice
            ? $"{advice.Reason}: {advice.Problem}. {advice.Remedy}"
            : null;
    }
}
