namespace Slotwise.Applications;

/// <summary>Per-call options that the client cannot infer from the command.</summary>
public sealed record RedisCallOptions
{
    public static readonly RedisCallOptions Default = new();

    public ReadFrom ReadFrom { get; init; }

    /// <summary>Whether the command is safe to run twice, and so may be resent after a broken connection.</summary>
    public bool IsIdempotent { get; init; }
}

public enum ReadFrom
{
    /// <summary>For writes, and for reads that must see all acknowledged writes.</summary>
    Master,

    /// <summary>A replica, or else the master. It may return stale values, or none during a slot migration.</summary>
    Replica,
}
