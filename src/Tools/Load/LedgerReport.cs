using System.Text.Json.Serialization;

namespace Slotwise.Tools.Load;

/// <summary>The results so far of <c>slotwise load</c>, which writes keys and checks that no write is lost.</summary>
sealed record LedgerReport
{
    /// <summary>How long the load test has run, since its first write.</summary>
    public required double Seconds { get; init; }

    /// <summary>Writes that the servers acknowledged.</summary>
    public required long Acknowledged { get; init; }

    /// <summary>Writes that got no reply, and so may or may not have been executed.</summary>
    public required long Uncertain { get; init; }

    /// <summary>Values that were read back and checked.</summary>
    public required long Checked { get; init; }

    /// <summary>Acknowledged writes that are missing.</summary>
    public required long Lost { get; init; }

    /// <summary>Values found in a key to which they were never written.</summary>
    public required long Wrong { get; init; }

    /// <summary>Writes that got no reply, and took effect after a later write to the key was acknowledged.</summary>
    public required long Late { get; init; }

    /// <summary>Reads that found a replica behind its master.</summary>
    public required long Stale { get; init; }

    /// <summary>Written values that could not be read back at the end of the load test, so they may be lost.</summary>
    public required long Unchecked { get; init; }

    /// <summary>MOVED and ASK redirections that the client followed.</summary>
    public required long Redirects { get; init; }

    /// <summary>The errors that reached the application, counted by error code or kind of failure.</summary>
    public required IReadOnlyDictionary<string, long> Errors { get; init; }

    /// <summary>The message of the first error of each kind.</summary>
    public required IReadOnlyDictionary<string, string> FirstErrors { get; init; }

    public required double P50Milliseconds { get; init; }

    public required double P99Milliseconds { get; init; }

    public required double MaxMilliseconds { get; init; }

    /// <summary>Each shard's longest write outage, in which writes were pending and none was acknowledged.</summary>
    public required IReadOnlyDictionary<string, double> LongestGapMilliseconds { get; init; }

    /// <summary>The results of the sharded pub/sub probe, or null if none ran.</summary>
    public PubSubReport? PubSub { get; init; }

    /// <summary>Descriptions of the first test values that were lost, wrong, or replaced by a delayed write.</summary>
    public required IReadOnlyList<string> Findings { get; init; }

    /// <summary>
    /// The lost writes with the time and server of their acknowledgement, which is remembered only for the last few
    /// writes to each key. Omitted from the JSON, as there may be thousands.
    /// </summary>
    [JsonIgnore]
    public IReadOnlyList<LostWrite> LostWrites { get; init; } = [];

    public long ErrorCount => Errors.Values.Sum();

    /// <summary>Whether every acknowledged write was there.</summary>
    public bool IsClean => Lost == 0 && Wrong == 0 && Unchecked == 0;
}

/// <summary>Sharded pub/sub results. Delivery is at most once, so a missed message is not data loss.</summary>
/// <param name="Published">Messages that a server accepted.</param>
/// <param name="Delivered">Published messages that had a subscriber.</param>
/// <param name="Received">Messages that arrived.</param>
/// <param name="Missed">Delivered, but not received.</param>
/// <param name="OutOfOrder">Received after a later one.</param>
/// <param name="Interruptions">Subscriptions renewed after a slot move or a lost connection.</param>
sealed record PubSubReport(long Published, long Delivered, long Received, long Missed, long OutOfOrder, long Interruptions);
