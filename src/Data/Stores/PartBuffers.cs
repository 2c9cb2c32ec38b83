namespace Slotwise.Data.Stores;

/// <summary>
/// The memory for the parts of all uploads. Each upload gets one buffer at any time, so that none waits for another.
/// It gets more within its share of the budget. Buffers are used again, and let go when the last upload ends.
/// </summary>
/// <param name="budget">In bytes.</param>
sealed class PartBuffers(long budget)
{
    const long LargestBudget = 256 << 20;

    readonly Lock _lock = new();
    readonly Stack<byte[]> _free = [];
    int _uploads;
    long _taken;

    /// <summary>Half of the heap, which is three quarters of a container's memory limit.</summary>
    public static PartBuffers Shared { get; } =
        new(Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2, LargestBudget));

    public void Join()
    {
        lock (_lock)
        {
            _uploads++;
        }
    }

    public void Leave()
    {
        lock (_lock)
        {
            if (--_uploads == 0)
            {
                _free.Clear();
            }
        }
    }

    /// <param name="held">How many buffers the upload has already.</param>
    /// <returns>Null if it has to give one of them back first.</returns>
    public byte[]? TryTake(int size, int held)
    {
        lock (_lock)
        {
            if (held > 0 && (_taken + size > budget || (long)held * size >= budget / _uploads))
            {
                return null;
            }

            _taken += size;
            while (_free.TryPop(out var buffer))
            {
                if (buffer.Length == size)
                {
                    return buffer;
                }
            }

            return GC.AllocateUninitializedArray<byte>(size);
        }
    }

    public void GiveBack(byte[] buffer)
    {
        lock (_lock)
        {
            _taken -= buffer.Length;
            _free.Push(buffer);
        }
    }
}
