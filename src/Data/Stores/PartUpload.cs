using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Slotwise.Data.Stores;

/// <summary>Uploads one part of a file, on a dedicated thread.</summary>
/// <param name="index">The zero-based index of the part.</param>
/// <returns>The store's ID for the part.</returns>
delegate string PartSender(int index, ArraySegment<byte> part, CancellationToken token);

/// <summary>
/// Splits a file into parts and uploads several in parallel. A server's fork lives until its snapshot is read, so it
/// must not wait for each round trip to the store. The SDKs' parallel uploads share no memory between files.
/// </summary>
sealed class PartUpload : OneWayStream
{
    /// <summary>The limit on bytes in flight: enough for 200 MB/s at 200 ms per part.</summary>
    const int MaxBytesInFlight = 40 << 20;

    /// <summary>
    /// Sets an upload's parallelism: this time divided by the duration of the last part. A slow link thus gets fewer
    /// parts at once, so each stays well within its timeout.
    /// </summary>
    static readonly TimeSpan TargetDuration = TimeSpan.FromSeconds(5);

    readonly PartBuffers _buffers;
    readonly int _size;
    readonly PartSender _send;
    readonly CancellationTokenSource _stop;
    readonly List<Task> _inFlight = [];
    readonly List<Task<string>> _parts = [];
    ExceptionDispatchInfo? _failure;
    byte[]? _filling;
    int _filled;
    volatile int _parallelism = 1;

    PartUpload(PartBuffers buffers, int size, PartSender send, CancellationToken token)
        : base(FileAccess.Write)
    {
        _buffers = buffers;
        _size = size;
        _send = send;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        buffers.Join();
    }

    /// <summary>
    /// Chooses a part size. S3 allows at most 10,000 parts, of at least 5 MiB. Rounding up to full MiB lets shards of
    /// similar size share buffers.
    /// </summary>
    public static int PartSize(long maxSize) =>
        (int)Math.Clamp(Math.Ceiling(maxSize / 10_000.0 / (1 << 20)), 5, 1024) << 20;

    /// <summary>Uploads a file. The first failure cancels the other parts, and none is in flight afterwards.</summary>
    /// <returns>The IDs of the parts, in order.</returns>
    public static List<string> Run(
        PartBuffers buffers, int partSize, Action<Stream> write, PartSender send, CancellationToken token)
    {
        using var upload = new PartUpload(buffers, partSize, send, token);
        try
        {
            write(upload);
            return upload.Finish();
        }
        finally
        {
            upload.Release();
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        ThrowIfStopped();
        while (!buffer.IsEmpty)
        {
            _filling ??= TakeBuffer();
            var count = Math.Min(buffer.Length, _size - _filled);
            buffer[..count].CopyTo(_filling.AsSpan(_filled));
            buffer = buffer[count..];
            _filled += count;
            if (_filled == _size)
            {
                StartPart();
            }
        }
    }

    /// <summary>Gets a buffer. It waits only for this upload's own parts, each of which has a timeout.</summary>
    byte[] TakeBuffer()
    {
        while (true)
        {
            _inFlight.RemoveAll(part => part.IsCompleted);
            ThrowIfStopped();
            if (_inFlight.Count < _parallelism && _buffers.TryTake(_size, _inFlight.Count) is { } buffer)
            {
                return buffer;
            }

            Task.WaitAny([.. _inFlight]);
        }
    }

    void StartPart()
    {
        var index = _parts.Count;
        var part = new ArraySegment<byte>(_filling!, 0, _filled);
        _filling = null;
        _filled = 0;
        _parts.Add(Task.Factory.StartNew(
            () => Send(index, part), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        _inFlight.Add(_parts[^1]);
    }

    string Send(int index, ArraySegment<byte> part)
    {
        try
        {
            var took = Stopwatch.StartNew();
            var name = _send(index, part, _stop.Token);
            _parallelism = (int)Math.Clamp(TargetDuration / took.Elapsed, 1, Math.Max(2, MaxBytesInFlight / _size));
            return name;
        }
        catch (Exception error)
        {
            Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(error), null);
            _stop.Cancel();
            throw;
        }
        finally
        {
            _buffers.Return(part.Array!);
        }
    }

    List<string> Finish()
    {
        if (_filled > 0)
        {
            StartPart();
        }

        AwaitParts();
        ThrowIfStopped();
        return _parts.ConvertAll(part => part.Result);
    }

    void Release()
    {
        _stop.Cancel();
        AwaitParts();
        _stop.Dispose();
        if (_filling is not null)
        {
            _buffers.Return(_filling);
        }

        _buffers.Leave();
    }

    void AwaitParts() =>
        Task.WhenAll(_inFlight).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();

    void ThrowIfStopped()
    {
        // A failed part stores its exception and then cancels, so check the cancellation before reading it.
        if (_stop.IsCancellationRequested)
        {
            _failure?.Throw();
            _stop.Token.ThrowIfCancellationRequested();
        }
    }
}
