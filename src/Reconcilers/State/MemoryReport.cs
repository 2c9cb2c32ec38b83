namespace Slotwise.Reconcilers.State;

/// <summary>What the guard of forks has done for a cluster. It is known only to the operator that did it.</summary>
/// <param name="Shards">The shards whose writes were slowed lately, or whose copy was given up.</param>
/// <param name="Paused">For how long writes were paused, summed over all shards.</param>
/// <param name="GivenUp">How many copies were given up.</param>
public sealed record MemoryReport(IReadOnlyList<SlowedShard> Shards, TimeSpan Paused, int GivenUp)
{
    public static readonly MemoryReport None = new([], TimeSpan.Zero, 0);

    public SlowedShard? Of(int shard) => Shards.FirstOrDefault(one => one.Shard == shard);
}

/// <param name="Shard">Its index.</param>
/// <param name="Cause">Why.</param>
/// <param name="Message">What is done, and the remedy.</param>
public sealed record SlowedShard(int Shard, SlowCause Cause, string Message);

/// <summary>The mildest first.</summary>
public enum SlowCause
{
    Fork,
    Buffer,
    CopyGivenUp,
    Stopped,

    /// <summary>The guard has raised <see cref="CopyHold.Delay"/> on the master, and still needs that.</summary>
    CopiesDelayed,
}
