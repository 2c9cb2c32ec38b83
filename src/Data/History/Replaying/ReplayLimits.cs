namespace Slotwise.Data.History.Replaying;

/// <summary>What the temporary servers of a history may use, and how they are set.</summary>
public sealed record ReplayLimits
{
    /// <summary>For all servers together; null if unknown, so that one runs at a time.</summary>
    public long? Memory { get; init; }

    public int Processors { get; init; } = Environment.ProcessorCount;

    /// <summary>The user has set so much scratch space aside. Shards that fit into it share one download.</summary>
    public long? GivenScratch { get; init; }

    /// <summary>So much of a node's disk was requested; null on any other disk.</summary>
    public long? RequestedScratch { get; init; }

    /// <summary>For a history that carries no <see cref="ReplaySettings"/>.</summary>
    public string Settings { get; init; } = "";
}
