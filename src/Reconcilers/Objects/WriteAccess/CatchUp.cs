using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The state of a standby cluster while it copies the keys that an <c>Exact</c> restore rewrote on the Redis that it
/// replicates. The standby's clients cannot read meanwhile.
/// </summary>
/// <param name="Since">When the follower, the pod that does the copying, asked to begin.</param>
public sealed record CatchUp(DateTimeOffset Since, CatchUpStage Stage)
{
    /// <summary>
    /// Whether the standby's keys may be only partly restored, by this copy of its source's restore or by an unfinished
    /// earlier one.
    /// </summary>
    [JsonPropertyName("mayBeHalf")]
    public bool MayBePartial { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<CatchUpStage>))]
public enum CatchUpStage
{
    /// <summary>
    /// A standby is about to copy its source's restored keys. Clients can still read, while the pods receive an ACL
    /// file that locks them out if a server restarts.
    /// </summary>
    Preparing,

    /// <summary>
    /// The servers lock clients out, and each master gets a function library that marks its keys as partly restored.
    /// </summary>
    Closing,

    /// <summary>Clients are locked out, and the follower pod may write the source's restored keys.</summary>
    Copying,

    /// <summary>
    /// The copy is complete or was withdrawn. The masters' markers of an incomplete restore have yet to be removed.
    /// </summary>
    Opening,
}
