using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that let a fork exhaust its server's memory.</summary>
static class ForkMutants
{
    public static IEnumerable<Mutant> All =>
    [
        new Mutant("overlook forks", "no server seems to fork, so writes are never slowed and no copy is given up")
        {
            Redis = nodes => new ChangedNodes(nodes) { OverlooksForks = true },
            Case = FullAndBusy(
                1, "1 shards 1 replicas memory redis:7.0", rate: 20_000,
                """at 25 patch-resource {"metadata":{"annotations":{"slotwise.dev/restart":"now"}}}"""),
        },
    ];

    /// <summary>Each master holds 70 % of its limit, and takes so many writes a second.</summary>
    public static Scenario FullAndBusy(ulong seed, string cluster, int rate, string incidents) => ScenarioText.Read(
        $$$"""
        seed {{{seed}}}
        cluster {{{cluster}}} 5000ms
        clients 4 keys 400ms
        features {"resources":{"limits":{"memory":"128Mi"}},"maxMemoryPercent":75}
        at 15 use-memory 90 65s
        at 20 flood-writes {{{rate}}} 55s
        {{{incidents}}}
        """);
}
