namespace Slotwise.Simulation.Faults;

/// <summary>A host shuts down as a spot instance does.</summary>
public sealed record HostShutdown(int Host, TimeSpan For) : Incident(Kind)
{
    public const string Kind = "shut-host-down";

    public override TimeSpan Lasts => For;

    protected override IEnumerable<string> Arguments => [$"{Host}", Seconds(For)];

    public override void Happen(IWorld world) => world.ShutHostDown(Host, For);
}

/// <summary>A host has no Node for a while: it is late, or was lost.</summary>
public sealed record HostRemoval(int Host, TimeSpan For) : Incident(Kind)
{
    public const string Kind = "remove-host";

    public override TimeSpan Lasts => For;

    protected override IEnumerable<string> Arguments => [$"{Host}", Seconds(For)];

    public override void Happen(IWorld world) => world.RemoveHost(Host, For);
}
