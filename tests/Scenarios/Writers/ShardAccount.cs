namespace Slotwise.Scenarios.Writers;

/// <param name="At">On the machine's monotonic clock.</param>
readonly record struct Acknowledgement(int Number, TimeSpan At, bool IsLost = false);

/// <summary>What became of the writes that a shard's servers acknowledged, by their roles before the fault.</summary>
sealed record ShardAccount(IReadOnlyList<Acknowledgement> OfMaster, IReadOnlyList<Acknowledgement> OfReplica)
{
    public bool HasFailedOver => OfReplica.Count > 0;

    public IReadOnlyList<TimeSpan> Lost => Times(isLost: true);

    /// <summary>From the first lost write to the last.</summary>
    public double LostSeconds => Lost is [var first, .., var last] ? (last - first).TotalSeconds : 0;

    /// <summary>The longest time between two writes that were kept.</summary>
    public double OutageSeconds
    {
        get
        {
            var kept = Times(isLost: false);
            return kept.Zip(kept.Skip(1), (one, next) => (next - one).TotalSeconds).DefaultIfEmpty(double.NaN).Max();
        }
    }

    List<TimeSpan> Times(bool isLost) =>
        [.. OfMaster.Concat(OfReplica).Where(write => write.IsLost == isLost).Select(write => write.At).Order()];
}
