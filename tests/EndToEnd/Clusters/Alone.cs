namespace Slotwise.EndToEnd.Clusters;

/// <summary>Tests that take hosts, or the API server, from everybody: no other test runs beside them.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
[Trait("Runs", "Alone")]
public sealed class Alone
{
    public const string Name = "alone";
}
