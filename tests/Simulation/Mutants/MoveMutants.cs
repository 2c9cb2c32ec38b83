using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants whose slot moves endanger keys.</summary>
static class MoveMutants
{
    public const string ScaleIn = """at 25 patch-resource {"spec":{"shards":1}}""";

    public static IEnumerable<Mutant> All =>
    [
        new Mutant("overlook large keys", "every key seems small, so its temporary copies are not counted")
        {
            Redis = nodes => new ChangedNodes(nodes) { OverlooksLargeKeys = true },
            Case = Moving(1, "memory redis:7.0", "at 15 keep-large-key hash 360 40s", ScaleIn),
        },
        new Mutant("send keys ahead of a replica", "every replica seems to have the keys that its master received")
        {
            Redis = nodes => new ChangedNodes(nodes) { OverlooksLag = true },
            Case = Moving(1, "memory redis:7.0", "at 15 lag-replicas 4s", ScaleIn),
        },
        new Mutant("let a job run ahead of a replica", "no replica seems to lag, so no migration job is cancelled")
        {
            Redis = nodes => new ChangedNodes(nodes) { OverlooksLag = true },
            Case = Moving(1, "memory redis:8.4", "at 15 keep-large-key hash 100 40s", "at 15 lag-replicas 9s", ScaleIn),
        },
    ];

    /// <summary>Two shards of 1 GiB pods, with a replica each.</summary>
    public static Scenario Moving(ulong seed, string cluster, params string[] incidents) => ScenarioText.Read(
        $$$$"""
        seed {{{{seed}}}}
        cluster 2 shards 1 replicas {{{{cluster}}}} 5000ms
        clients 60 keys 400ms
        features {"resources":{"limits":{"memory":"1Gi"}},"maxMemoryPercent":75}
        {{{{string.Join('\n', incidents)}}}}
        """);
}
