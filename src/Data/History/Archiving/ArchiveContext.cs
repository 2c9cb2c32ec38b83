using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>The dependencies and options that all parts of an archiver share.</summary>
sealed record ArchiveContext(
    IStore Store,
    string Namespace,
    BackupOwner Owner,
    EncryptionKey? Key,
    Func<ArchiveOrders> Orders,
    IPlatform Platform,
    ArchiveLimits Limits,
    ClusterSampler Sampler,
    ArchiveProblems Problems)
{
    public long Second => Sampler.Clock.Second;
}

/// <summary>The archiver's limits and intervals. Only tests and benchmarks change them.</summary>
sealed record ArchiveLimits
{
    public int SegmentSeconds { get; init; } = 5;

    public long SpoolBytes { get; init; } = 1L << 30;

    /// <summary>
    /// How many bytes of replication stream a shard must write before their size justifies a new base (RDB snapshot).
    /// Less replays in seconds, and is not worth a fork.
    /// </summary>
    public long StreamBytes { get; init; } = 256L << 20;

    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(3);

    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The pause before each cleanup request. Files are deleted slightly faster than they are written, and requests
    /// stay under 30 a minute.
    /// </summary>
    public TimeSpan SweepPause { get; init; } = TimeSpan.FromSeconds(4.4);
}
