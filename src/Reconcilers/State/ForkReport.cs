namespace Slotwise.Reconcilers.State;

/// <summary>What the guard of forks has done for a cluster. It is known only to the operator that did it.</summary>
/// <param name="Shards">The shards whose writes were slowed lately, or whose copy was given up.</param>
/// <param name="Paused">For how long writes were paused, summed over all shards.</param>
/// <param name="GivenUp">How many copies were given up.</param>
public sealed record ForkReport(IReadOnlyList<SlowedShard> Shards, TimeSpan Paused, int GivenUp)
{
    public static readonly ForkReport None = new([], TimeSpan.Zero, 0);

    /// <summary>Whether the guard has raised <see cref="CopyHold.Delay"/> in this shard, and still needs that.</summary>
    public bool DelaysCopies(int shard) => Shards.Any(one => one.Shard == shard && one.DelaysCopies);
}

/// <param name="Shard">Its index.</param>
/// <param name="Reason">One CamelCase word, for the condition.</param>
/// <param name="Message">What is done, and the remedy.</param>
/// <param name="DelaysCopies">See <see cref="ForkReport.DelaysCopies"/>.</param>
public sealed record SlowedShard(int Shard, string Reason, string Message, bool DelaysCopies);
