using Slotwise.Simulation.Faults;

namespace Slotwise.Simulation.Runs;

/// <summary>Steps of a random walk through spec.access, and what a cloud does.</summary>
public static class ExposureWalk
{
    /// <summary>Worlds from this seed on are opened to the outside.</summary>
    public const ulong FirstSeed = 2_000_000;

    static readonly string[] Accesses =
    [
        """{"type":"NodePort","firstNodePort":null,"externalTrafficPolicy":null}""",
        """{"type":"NodePort","firstNodePort":null,"externalTrafficPolicy":"Local"}""",
        """{"type":"NodePort","firstNodePort":31000}""",
        """{"type":"NodePort","firstNodePort":31001}""",
        """{"type":"LoadBalancer","firstNodePort":null,"externalTrafficPolicy":null}""",
        """{"type":"LoadBalancer","firstNodePort":null,"loadBalancerClass":"example.com/other"}""",
        """{"type":"LoadBalancer","firstNodePort":null,"gateway":{"replicas":1}}""",
    ];

    public static Incident SwitchOn(Random random) => new ResourceChange($$$"""{"spec":{"access":{{{Accesses[random.Next(Accesses.Length)]}}}}}""");

    public static Incident Draw(Random random, int shards) => random.Next(7) switch
    {
        0 => new ResourceChange("""{"spec":{"access":null}}"""),
        1 => new BalancerChange(),
        2 or 3 => new ResourceChange($$$"""{"spec":{"shards":{{{shards + 1}}}}}"""),
        _ => SwitchOn(random),
    };
}
