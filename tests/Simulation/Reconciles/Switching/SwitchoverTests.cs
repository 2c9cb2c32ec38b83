using Slotwise.Data.Following.Switching;
using Slotwise.Testing;

namespace Slotwise.Simulation.Reconciles.Switching;

/// <summary>Ends the follower, the operator, the command and either side in every stage of a switchover.</summary>
public sealed class SwitchoverTests
{
    /// <summary>make test takes it from the commit.</summary>
    static readonly int Seed = Sample.Seed;

    /// <summary>Some stages are reached only after a first blow, or with a source that stays open.</summary>
    static readonly Course[] Courses =
    [
        new(SourceKind.Closable),
        new(SourceKind.Closable, new Blow(Victim.Follower, Stage.Draining, 0)),
        new(SourceKind.Closable, new Blow(Victim.Follower, Stage.Sealing, 0)),
        new(SourceKind.OpenAndQuiet),
        new(SourceKind.OpenAndBusy),
    ];

    public static TheoryData<Victim> Victims => [.. Enum.GetValues<Victim>()];

    [Fact]
    public void No_law_is_broken_by_one_blow_in_each_stage() => StrikeInEachStage(Seed, Enum.GetValues<Victim>());

    [Theory]
    [MemberData(nameof(Victims))]
    [Trait("Suite", "Long")]
    public void No_law_is_broken_by_any_blow_in_each_stage(Victim victim) =>
        StrikeInEachStage(Seed + (int)victim, victim);

    /// <summary>Each mutant has one wrong row in its table.</summary>
    [Theory]
    [InlineData("Closing Done Verifying", SourceKind.Closable, "", BrokenLawException.NoLoss)]
    [InlineData("Deciding Done Promoting", SourceKind.Closable, "", BrokenLawException.OneSide)]
    [InlineData("Sealing Failed Promoting", SourceKind.Closable, "SourceMaster Sealing", BrokenLawException.OneSide)]
    [InlineData("Rehearsing Done Closing", SourceKind.Closable, "Follower Draining", BrokenLawException.Ends)]
    [InlineData("Rehearsing SourceStaysOpen Deciding", SourceKind.OpenAndBusy, "", BrokenLawException.Truth)]
    [InlineData(
        "Starting FoundDecided Promoting", SourceKind.Closable, "Follower Promoting ClusterMasterWithWrite Starting",
        BrokenLawException.NoLoss)]
    [Trait("Suite", "Long")]
    public void A_mutant_breaks_its_law(string row, SourceKind kind, string blow, string law)
    {
        var words = row.Split(' ');
        var table = SwitchoverMachine.Standard.Transitions.ToDictionary();
        table[(Enum.Parse<Stage>(words[0]), Enum.Parse<Trigger>(words[1]))] = Enum.Parse<Stage>(words[2]);
        var blows = blow.Split(' ', StringSplitOptions.RemoveEmptyEntries).Chunk(2)
            .Select(pair => new Blow(Enum.Parse<Victim>(pair[0]), Enum.Parse<Stage>(pair[1]), 0));
        var course = new Course(kind, [.. blows]);

        var broken = Enumerable.Range(1, 20)
            .Select(seed => (Seed: seed, Error: Record.Exception(() => course.Play(seed, new(table)))))
            .First(run => run.Error is BrokenLawException error && error.Law == law);

        course.Play(broken.Seed);
    }

    [Fact]
    public void No_transition_leads_back_from_the_decision()
    {
        var decided = SwitchoverMachine.Standard.Transitions.Where(row => row.Key.From >= Stage.Deciding);

        Assert.Equal(Stage.Deciding, decided.Min(row => row.Value));
    }

    /// <summary>The victims take turns. The seed chooses the request or the wait at which each blow falls.</summary>
    static void StrikeInEachStage(int seed, params Victim[] victims)
    {
        var random = new Random(seed);
        var stages = Courses
            .SelectMany(course => course.Play(seed).Select(stage => (course, Stage: stage.Key, Points: stage.Value)))
            .ToLookup(one => one.Stage);

        Assert.Equal(Enum.GetValues<Stage>(), stages.Select(one => one.Key).Order());
        foreach (var (turn, ways) in stages.Index())
        {
            var (course, stage, points) = ways.ElementAt(random.Next(ways.Count()));
            course.With(new Blow(victims[(seed + turn) % victims.Length], stage, random.Next(points))).Play(seed);
        }
    }

    sealed record Course(SourceKind Kind, params Blow[] Blows)
    {
        public Course With(Blow blow) => this with { Blows = [.. Blows, blow] };

        /// <returns>The points of each stage after the last blow.</returns>
        public SortedDictionary<Stage, int> Play(int seed, SwitchoverMachine? mutant = null)
        {
            using var world = new SwitchoverWorld(mutant ?? SwitchoverMachine.Standard, Kind, seed, Blows);
            world.Play();
            return world.Points;
        }
    }
}
