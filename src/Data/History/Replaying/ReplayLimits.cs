namespace Slotwise.Data.History.Replaying;

/// <summary>The resource limits and settings of the temporary servers that replay a history.</summary>
public sealed record ReplayLimits
{
    /// <summary>The memory for all servers together. If null (unknown), only one server runs at a time.</summary>
    public long? Memory { get; init; }

    public int Processors { get; init; } = Environment.ProcessorCount;

    /// <summary>
    /// The temporary disk space that the user configured, in bytes. Shards whose replication streams fit into it
    /// together are downloaded in one pass.
    /// </summary>
    public long? ConfiguredScratch { get; init; }

    /// <summary>The ephemeral storage that the pod requested, or null if the scratch disk is not the node's.</summary>
    public long? RequestedScratch { get; init; }

    /// <summary>The temporary servers' settings if the history has no recorded <see cref="ReplaySettings"/>.</summary>
    public string Settings { get; init; } = "";
}
