namespace Slotwise.Data.Restores.Jobs;

/// <summary>What a running cluster has of the keys of a source.</summary>
sealed class ChangeCount
{
    readonly double[] _missingMemory = new double[SlotSet.SlotCount];

    /// <summary>The keys that the cluster has too.</summary>
    public long Present { get; set; }

    /// <summary>Those of them that were compared, and are the same.</summary>
    public long Equal { get; set; }

    /// <summary>The keys whose TTL in the source has passed, and that the cluster still has.</summary>
    public long Renewed { get; set; }

    public void AddMissingMemory(int slot, double bytes) => _missingMemory[slot] += bytes;

    /// <summary>An estimate of what the other keys will take.</summary>
    public double MissingMemoryOf(SlotSet slots) => slots.Sum(slot => _missingMemory[slot]);
}
