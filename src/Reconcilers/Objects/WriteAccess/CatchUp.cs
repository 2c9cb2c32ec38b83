using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The state of a standby that copies an exact restore from its source. Clients cannot read meanwhile.
/// </summary>
/// <param name="Since">When the follower requested the catch-up.</param>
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
    /// <summary>Clients can still read, while the pods receive an ACL file that locks them out at a restart.</summary>
    Preparing,

    /// <summary>
    /// The servers lock clients out, and each master gets a function library that marks its keys as partly restored.
    /// </summary>
    Closing,

    /// <summary>Clients are locked out, and the follower pod may write the source's restored keys.</summary>
    Copying,

    /// <summary>
    /// All restored keys have been copied. The masters' markers of an incomplete restore have yet to be removed.
    /// </summary>
    Opening,
}
