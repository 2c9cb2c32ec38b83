using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Mutants;

/// <summary>
/// The seed that found each rare mutant last. A hunt tries it first, and so needs no hundreds of runs.
/// </summary>
static class FindingSeeds
{
    const int Timings = 60;

    static readonly Dictionary<string, int> ByMutant = new(StringComparer.Ordinal)
    {
        ["delete a StatefulSet before its slots are gone"] = 58,
        ["delete a volume before the last copy is elsewhere"] = 58,
        ["trust a pod's name for its role"] = 21,
        ["MEET by address alone"] = 263,
        ["roll a master without a handover"] = 52,
        ["two shards rolled at once"] = 353,
        ["edit all templates at once"] = 78,
        ["FAILOVER before the voters know the candidate"] = 434,
        ["TAKEOVER when only the pod object is gone"] = 768,
        ["TAKEOVER before the fence has closed"] = 4_000_001,
        ["skip the re-check before a step"] = 1773,
        ["SETSLOT NODE to the source first"] = 14,
        ["go on after a failed MIGRATE"] = 60,
        ["count a replica that cannot follow as a copy"] = 1102,
        ["end master and replica without a look at each other"] = 160,
    };

    /// <summary>Where the timing of a seed no longer shows the fault: the first timing to try instead.</summary>
    static readonly Dictionary<int, int> TimingBySeed = new() { [434] = 442 };

    public static IEnumerable<string> Names => ByMutant.Keys;

    /// <summary>A change mostly outdates only the timing, so the same incidents also run under other seeds.</summary>
    public static IEnumerable<Scenario> ScenariosOf(Mutant mutant) =>
        ByMutant.TryGetValue(mutant.Name, out var seed) && ScenarioGenerator.Draw((ulong)seed) is var known
            ? Enumerable.Range(TimingBySeed.GetValueOrDefault(seed, seed), Timings)
                .Select(other => known with { Seed = (ulong)other })
            : mutant.Case is { } own ? [own] : [];
}
