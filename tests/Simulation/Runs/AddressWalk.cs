using Slotwise.Simulation.Faults;

namespace Slotwise.Simulation.Runs;

/// <summary>Adds spec.announce to the world of another seed.</summary>
public static class AddressWalk
{
    /// <summary>A seed from here on has the world of the seed that is lower by this number.</summary>
    public const ulong FirstSeed = 3_000_000;

    static readonly ResourceChange On = new("""{"spec":{"announce":"ServiceAddresses"}}""");
    static readonly ResourceChange Off = new("""{"spec":{"announce":null}}""");

    /// <summary>Half of the worlds have Service addresses throughout. The others switch beside an incident.</summary>
    public static Scenario AddTo(Scenario world, Random random)
    {
        var beside = world.Incidents[random.Next(world.Incidents.Count)].At;
        var at = (beside - TimeSpan.FromMilliseconds(random.Next(-2000, 12000))).Duration();
        Appointed[] changes = random.Next(4) switch
        {
            0 => [new(at, On)],
            1 => [new(TimeSpan.Zero, On), new(at, Off)],
            _ => [new(TimeSpan.Zero, On)],
        };
        return new Scenario(
            world.Seed + FirstSeed, world.Shape, [.. world.Incidents.Concat(changes).OrderBy(incident => incident.At)]);
    }
}
