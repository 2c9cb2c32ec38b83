using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>A standby takes over an exact restore of its source. Its clients cannot read meanwhile.</summary>
/// <param name="Since">See <see cref="FollowReport.CatchesUpSince"/>.</param>
public sealed record CatchUp(DateTimeOffset Since, CatchUpStage Stage)
{
    /// <summary>Whether the follower was allowed to write, also for an earlier request that has not ended.</summary>
    public bool MayBeHalf { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<CatchUpStage>))]
public enum CatchUpStage
{
    /// <summary>Clients still read, while the pods get an ACL file that would refuse them.</summary>
    Preparing,

    /// <summary>Servers refuse clients, and the masters get their marks.</summary>
    Closing,

    /// <summary>The follower may write.</summary>
    Copying,

    /// <summary>The keys are whole, and the marks have to go.</summary>
    Opening,
}
