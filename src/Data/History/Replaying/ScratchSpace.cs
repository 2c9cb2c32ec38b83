namespace Slotwise.Data.History.Replaying;

/// <summary>Tracks the disk space that a replay uses, and aborts the replay before the disk is full.</summary>
sealed class ScratchSpace(ReplayLimits limits)
{
    const long Step = 16 << 20;
    const string SizeField = "spec.restoreFrom.job.scratch.size";

    /// <summary>
    /// The fraction of a node's disk to leave free. The kubelet evicts pods when 10% is left, starting with those that
    /// use more than they requested.
    /// </summary>
    const double NodeReserve = 0.12;

    readonly Lock _lock = new();
    long _used;
    long _checkedUpTo;

    /// <summary>Measures the disk. Tests replace it to simulate a smaller one.</summary>
    public Func<(long Free, long Size)> Measure { get; init; } = MeasureDisk;

    /// <summary>Why a restore keeps its replayed shards on the local disk instead of in the backup store.</summary>
    public string? WhyNoStore { get; set; }

    /// <summary>The most temporary disk space that the replay has used at once, in bytes.</summary>
    public long Peak { get; private set; }

    /// <summary>Accounts for bytes that the replay is about to write to disk. Throws if they do not fit.</summary>
    /// <param name="maxRemaining">For the error: at most how many bytes remain to write, including these.</param>
    public void Reserve(long bytes, long maxRemaining)
    {
        lock (_lock)
        {
            if (_used + bytes > _checkedUpTo)
            {
                AssertFits(bytes + Step, Math.Max(bytes, maxRemaining) + Step);
                _checkedUpTo = _used + bytes + Step;
            }

            _used += bytes;
            Peak = Math.Max(Peak, _used);
        }
    }

    public void Release(long bytes)
    {
        lock (_lock)
        {
            _used -= bytes;
            _checkedUpTo = _used;
        }
    }

    public void AssertFits(long bytes, long maxRemaining)
    {
        var (free, size) = Measure();
        var available = limits.RequestedScratch is { } requested
            ? Math.Min(free, Math.Max(requested - _used, free - (long)(size * NodeReserve)))
            : free;
        if (bytes > available)
        {
            var why = WhyNoStore is null ? "" : $", as {WhyNoStore}";
            var needed = _used + maxRemaining;
            throw OutOfSpace(
                $"it needs up to {ByteText.Of(needed)}{why}, and has {ByteText.Of(_used + available)}",
                $"set {SizeField} to {(needed >> 20) + 1}Mi",
                error: null);
        }
    }

    public static TransferException OutOfSpace(string cause, Exception error) =>
        OutOfSpace(cause, $"raise {SizeField}", error);

    static TransferException OutOfSpace(string cause, string remedy, Exception? error) => new(
        Failure.NoScratchSpace,
        $"the replay lacks space in {Path.GetTempPath()} ({cause}): {remedy}. If the node's disk or the present PVC is "
        + "too small, name a PVC with that much free space in scratch.claimName. In a terminal, set TMPDIR",
        error);

    static (long, long) MeasureDisk()
    {
        var disk = new DriveInfo(Path.GetTempPath());
        return (disk.AvailableFreeSpace, disk.TotalSize);
    }
}
