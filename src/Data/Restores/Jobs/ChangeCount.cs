namespace Slotwise.Data.Restores.Jobs;

/// <summary>Counts how many of a source's keys the running cluster already has.</summary>
sealed class ChangeCount
{
    readonly double[] _missingMemory = new double[SlotSet.SlotCount];

    /// <summary>The number of source keys that also exist in the cluster.</summary>
    public long Present { get; set; }

    /// <summary>The number of keys in both the source and the cluster that were compared and are equal.</summary>
    public long Equal { get; set; }

    /// <summary>The number of keys that have expired in the backup, but still exist in the running cluster.</summary>
    public long TtlRenewed { get; set; }

    public void AddMissingMemory(int slot, double bytes) => _missingMemory[slot] += bytes;

    /// <summary>Estimates the memory for the keys in these slots that the backup has and the cluster lacks.</summary>
    public double MissingMemoryOf(SlotSet slots) => slots.Sum(slot => _missingMemory[slot]);
}
