namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>Law 8: the operator may die at any write, and the user may change his mind at any moment.</summary>
public sealed class RollingCrashTests
{
    /// <summary>After how many seconds the user changes his mind: within these the pods of both shards end, start, copy and hand over.</summary>
    public static TheoryData<int> Moments => [.. Enumerable.Range(0, 6).Select(moment => 8 * moment)];

    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(1, 1, true)]
    [InlineData(3, 2, false)]
    public void A_crash_at_any_write_loses_nothing(int shards, int replicas, bool hasVolumes)
    {
        var roll = new Roll(shards, replicas, hasVolumes);
        roll.SetImage(Roll.New);
        roll.World.CrashAtEveryWrite();

        roll.World.Settle();

        Assert.InRange(roll.World.Deaths, 6, 100);
        roll.AssertRolled(shards, replicas, Roll.New);
    }

    [Theory]
    [MemberData(nameof(Moments))]
    public void A_new_image_is_taken_back(int after)
    {
        var roll = new Roll(2, 1);
        roll.SetImage(Roll.New);
        roll.World.Run(after);

        roll.SetImage(Roll.Old);
        roll.World.Settle();

        roll.AssertRolled(2, 1, Roll.Old);
    }

    [Theory]
    [MemberData(nameof(Moments))]
    public void A_bad_image_after_a_good_one_is_taken_back_at_any_moment(int after)
    {
        var roll = new Roll(2, 1);
        roll.SetImage(Roll.New);
        roll.World.Run(after);
        roll.SetImage(Roll.Missing);
        roll.World.Run(20);
        roll.World.AssertServed();

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(2, 1, Roll.New);
    }
}
