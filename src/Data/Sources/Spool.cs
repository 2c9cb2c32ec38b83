namespace Slotwise.Data.Sources;

/// <summary>
/// An on-disk ring buffer with one writer and one reader. The source is read at full speed, so it need not buffer data
/// for a slow target. The reader can seek back if the target has lost its last writes.
/// </summary>
sealed class Spool(long capacity) : IDisposable
{
    readonly FileStream _file = ScratchFile.Create();
    readonly object _gate = new();
    long _read;
    long _reserved;

    public long Written { get; private set; }

    /// <summary>Whether the ring buffer is full, so that its writer is waiting for the reader.</summary>
    public bool IsFull { get; private set; }

    /// <summary>Why no more data will be written, or null while the spool is open.</summary>
    public TransferException? CloseReason { get; private set; }

    public void Close(TransferException why)
    {
        lock (_gate)
        {
            CloseReason ??= why;
            Monitor.PulseAll(_gate);
        }
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            // Wait while the ring buffer is 7/8 full. The rest keeps data already read, so the reader can seek back.
            while (CloseReason is null && Written + bytes.Length - _read > capacity * 7 / 8)
            {
                IsFull = true;
                Monitor.Wait(_gate);
            }

            IsFull = false;
            AssertOpen();
            _reserved = Written + bytes.Length;
        }

        var first = (int)Math.Min(bytes.Length, capacity - (Written % capacity));
        RandomAccess.Write(_file.SafeFileHandle, bytes[..first], Written % capacity);
        RandomAccess.Write(_file.SafeFileHandle, bytes[first..], 0);
        lock (_gate)
        {
            Written = _reserved;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Reads from the ring buffer. Waits for at least one byte, unless the limit is reached.</summary>
    /// <param name="limit">The position to stop at. After lowering it, call Write, even with no bytes.</param>
    public int Read(Span<byte> buffer, Func<long> limit)
    {
        lock (_gate)
        {
            while (_read == Written && _read < limit())
            {
                AssertOpen();
                Monitor.Wait(_gate);
            }

            var length = Math.Min(Math.Min(Written, limit()) - _read, capacity - (_read % capacity));
            buffer = buffer[..(int)Math.Min(buffer.Length, length)];
            var count = RandomAccess.Read(_file.SafeFileHandle, buffer, _read % capacity);
            _read += count;
            Monitor.PulseAll(_gate);
            return count;
        }
    }

    public bool TrySeek(long position)
    {
        lock (_gate)
        {
            var isHeld = position >= _reserved - capacity && position <= Written;
            _read = isHeld ? position : _read;
            Monitor.PulseAll(_gate);
            return isHeld;
        }
    }

    public void Dispose() => _file.Dispose();

    void AssertOpen()
    {
        if (CloseReason is not null)
        {
            throw CloseReason;
        }
    }
}
