using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>A standby takes over an exact restore of its source. Its clients cannot read meanwhile.</summary>
/// <param name="Since">See <see cref="FollowReport.CatchesUpSince"/>.</param>
public sealed record CatchUp(DateTimeOffset Since, CatchUpStage Stage);

[JsonConverter(typeof(JsonStringEnumConverter<CatchUpStage>))]
public enum CatchUpStage
{
    /// <summary>The keys are still those from before.</summary>
    Closing,

    /// <summary>The follower may write, so the keys may be half the restore.</summary>
    Copying,

    /// <summary>The keys are whole, and the marks have to go.</summary>
    Opening,
}
