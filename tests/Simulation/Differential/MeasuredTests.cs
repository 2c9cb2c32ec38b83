using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Testing;

namespace Slotwise.Simulation.Differential;

/// <summary>M1 to M4 on simulated servers by seed, and on real ones.</summary>
[Trait("Needs", "Servers")]
public sealed class MeasuredTests
{
    const int Factor = 10;
    const int Seeds = 20;

    [Fact]
    public Task M1_an_empty_master_wipes_its_replica() => OnBothAsync(Case.Wipes);

    [Fact]
    public Task M1_FORCE_in_time_saves_what_it_would_wipe() => OnBothAsync(Case.Saves);

    [Fact]
    public Task M2_who_follows_whom_spreads_slowly() => OnBothAsync(Case.Spreads);

    [Fact]
    public Task M3_old_votes_count_again_on_Redis() => OnBothAsync(Case.OldVotes);

    [Fact(Explicit = true)]
    public Task M3_old_votes_do_not_count_on_Valkey() => OnBothAsync(Case.NewVotes);

    [Fact]
    public Task M4_a_replica_that_came_back_empty_is_not_elected() => OnBothAsync(Case.TooOld);

    [Fact]
    public Task M4_unless_cluster_replica_validity_factor_is_0() => OnBothAsync(Case.NeverTooOld);

    static async Task OnBothAsync(Case which)
    {
        for (var seed = 1UL; seed <= Seeds; seed++)
        {
            var simulator = new Simulator(seed);
            simulator.Run(() => GoThroughAsync(which, new ModelSubject(simulator, ProfileOf(which), 6, Directives(which))));
        }

        var (product, version) = which == Case.NewVotes ? ("valkey", "8.1") : ("redis", "7.0");
        await using var real = await RealSubject.StartAsync(ServerPrograms.Find(product, version), 6, Directives(which));
        await GoThroughAsync(which, real);
    }

    static ServerProfile ProfileOf(Case which) => which == Case.NewVotes ? ServerProfile.Valkey81 : ServerProfile.Redis70;

    static IEnumerable<(string Name, string Value)> Directives(Case which) => Measured.Directives(which == Case.NeverTooOld ? 0 : Factor);

    static Task GoThroughAsync(Case which, ISubject subject) => which switch
    {
        Case.Wipes => Measured.EmptyMasterWipesItsReplicaAsync(subject),
        Case.Saves => Measured.ForceSavesWhatAnEmptyMasterWouldWipeAsync(subject),
        Case.Spreads => Measured.WhoFollowsWhomSpreadsSlowlyAsync(subject),
        Case.OldVotes => Measured.OldVotesCountAgainAsync(subject, isValkey: false),
        Case.NewVotes => Measured.OldVotesCountAgainAsync(subject, isValkey: true),
        Case.TooOld => Measured.EmptyReplicaAsync(subject, isElected: false),
        _ => Measured.EmptyReplicaAsync(subject, isElected: true),
    };

    public enum Case
    {
        Wipes,
        Saves,
        Spreads,
        OldVotes,
        NewVotes,
        TooOld,
        NeverTooOld,
    }
}
