using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that mistake the version of a server.</summary>
static class VersionMutants
{
    public static IEnumerable<Mutant> All =>
    [
        new Mutant("move slots to an older server", "all servers seem to run the same version")
        {
            Redis = nodes => new ChangedNodes(nodes) { OverlooksVersions = true },

            // The upgrade is paused halfway. A shard is added, on the new version, and removed again.
            Case = ScenarioText.Read(
                """
                seed 1
                cluster 3 shards 1 replicas memory redis:7.0 5000ms
                clients 8 keys 400ms
                at 20 patch-resource {"spec":{"image":"redis:8.0"}}
                at 45 patch-resource {"spec":{"shards":4,"update":{"paused":true}}}
                at 80 patch-resource {"spec":{"shards":3}}
                at 90 patch-resource {"spec":{"update":{"paused":false}}}
                """),
        },
    ];
}
