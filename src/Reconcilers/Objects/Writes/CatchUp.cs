using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The state of a standby that copies an exact restore from its source. Clients cannot read meanwhile.
/// </summary>
/// <param name="Since">When the follower requested the catch-up.</param>
public sealed record CatchUp(DateTimeOffset Since, CatchUpStage Stage)
{
    /// <summary>Whether the keys may be partly restored, by this catch-up or by an unfinished earlier one.</summary>
    [JsonPropertyName("mayBeHalf")]
    public bool MayBePartial { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<CatchUpStage>))]
public enum CatchUpStage
{
    /// <summary>Clients can still read, while the pods receive an ACL file that locks them out at a restart.</summary>
    Preparing,

    /// <summary>The servers lock clients out, and the masters get function libraries that mark a restore.</summary>
    Closing,

    /// <summary>The follower may write.</summary>
    Copying,

    /// <summary>The keys are complete, and the markers of the unfinished restore must be removed.</summary>
    Opening,
}
