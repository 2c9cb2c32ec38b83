using Slotwise.Simulation.Faults;

namespace Slotwise.Simulation.Runs;

/// <summary>Adds spec.recovery.nodeLoss: Fast, and the loss of a master, to the world of another seed.</summary>
public static class FenceWalk
{
    /// <summary>A seed from here on has the world of the seed that is lower by this number.</summary>
    public const ulong FirstSeed = 4_000_000;

    static readonly ResourceChange On = new("""{"spec":{"recovery":{"nodeLoss":"Fast"}}}""");
    static readonly ResourceChange Off = new("""{"spec":{"recovery":{"nodeLoss":null}}}""");

    public static Scenario AddTo(Scenario world, Random random)
    {
        var at = Between(20, 75);

        // Half of the cuts heal around the promotion.
        var lasts = random.Next(2) == 0 ? Between(3, 6) : Between(6, 40);
        Incident loss = random.Next(3) switch
        {
            0 => new HostOff(random.Next(3), lasts),
            1 => new HostCut(random.Next(3), lasts),
            _ => new PodCut(new Target(random.Next(world.Shape.Shards), 'm'), lasts),
        };
        Appointed[] sequel = random.Next(4) switch
        {
            0 => [new(at + lasts + Between(0, 2), loss)],
            1 => [new(at + Between(0, 5), new OperatorCrash(Between(0, 20)))],
            2 => [new(Between(20, 90), Off)],
            _ => [],
        };
        Appointed[] all = [new(TimeSpan.Zero, On), new(at, loss), .. sequel, .. world.Incidents];
        var shape = world.Shape with { Replicas = Math.Max(1, world.Shape.Replicas) };
        return new Scenario(world.Seed + FirstSeed, shape, [.. all.OrderBy(incident => incident.At)]);

        TimeSpan Between(int least, int most) => TimeSpan.FromMilliseconds(random.Next(least * 1000, most * 1000));
    }
}
