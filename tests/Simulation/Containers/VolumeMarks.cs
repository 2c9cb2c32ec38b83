namespace Slotwise.Simulation.Containers;

/// <summary>The small files in which the scripts note something on the volume.</summary>
static class VolumeMarks
{
    /// <summary>A server has run without an append-only file.</summary>
    public const string MemoryOnly = "memory-only";

    /// <summary>The last server that was started has not been seen with its data loaded.</summary>
    public const string Unread = "unread";

    /// <summary>The uid of the cluster that used the volume last.</summary>
    public const string Cluster = "cluster";
}
