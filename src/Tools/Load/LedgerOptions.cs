using Slotwise.Applications;

namespace Slotwise.Tools.Load;

/// <summary>The settings of <c>slotwise load</c>: which keys it writes, and how fast.</summary>
sealed record LedgerOptions
{
    /// <summary>The prefix of every key. No other key may have it.</summary>
    public required string Prefix { get; init; }

    /// <summary>
    /// The number of keys to write repeatedly, at least <see cref="LedgerLayout.KeysPerWriter"/> per writer.
    /// </summary>
    public int Keys { get; init; } = 10_000;

    /// <summary>The number of concurrent commands.</summary>
    public int Writers { get; init; } = 16;

    /// <summary>The total commands per second, or null for no limit.</summary>
    public int? Rate { get; init; }

    /// <summary>
    /// Whether a load test's spot checks read from masters or replicas. A value that a replica lacks is rechecked on
    /// the master.
    /// </summary>
    public ReadFrom ReadFrom { get; init; }
}
