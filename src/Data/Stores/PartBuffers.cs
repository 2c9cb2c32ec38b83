namespace Slotwise.Data.Stores;

/// <summary>
/// A pool of part buffers for all uploads. Each upload can always get one buffer, so none blocks another, and more
/// within its share of the budget. The pool is emptied when the last upload finishes.
/// </summary>
/// <param name="budget">In bytes.</param>
sealed class PartBuffers(long budget)
{
    const long MaxBudget = 256 << 20;

    readonly Lock _lock = new();
    readonly Stack<byte[]> _free = [];
    int _uploads;
    long _taken;

    /// <summary>
    /// The shared pool. It uses up to half of the heap limit. That limit is 75% of a container's memory limit.
    /// </summary>
    public static PartBuffers Shared { get; } =
        new(Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2, MaxBudget));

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

    /// <summary>Takes a buffer for one part of a multipart upload from the shared pool.</summary>
    /// <param name="held">How many buffers the upload has already.</param>
    /// <returns>A buffer; null if the upload must return one first.</returns>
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

    public void Return(byte[] buffer)
    {
        lock (_lock)
        {
            _taken -= buffer.Length;
            _free.Push(buffer);
        }
    }
}
