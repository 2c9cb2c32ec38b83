using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Slotwise.Data.Stores;

/// <summary>Sends one part of a file, on a thread of its own.</summary>
/// <param name="index">The part's place in the file, from 0.</param>
/// <returns>The name by which the store knows the part.</returns>
delegate string PartSender(int index, ArraySegment<byte> part, CancellationToken token);

/// <summary>
/// Cuts a file into parts, and keeps several under way: a server's fork lives until its copy is read, and must not wait
/// for each answer of a distant store. The libraries' own parallel uploads share no memory between files.
/// </summary>
sealed class PartUpload : OneWayStream
{
    /// <summary>Enough for 200 MB/s at 200 ms for each part.</summary>
    const int MostBytes = 40 << 20;

    /// <summary>
    /// Parts share the link. On a slow one, fewer are under way, so that each stays far within its time limit.
    /// </summary>
    static readonly TimeSpan AllArriveWithin = TimeSpan.FromSeconds(5);

    readonly PartBuffers _buffers;
    readonly int _size;
    readonly PartSender _send;
    readonly CancellationTokenSource _stop;
    readonly List<Task> _underWay = [];
    readonly List<Task<string>> _parts = [];
    ExceptionDispatchInfo? _failure;
    byte[]? _filling;
    int _filled;
    volatile int _atOnce = 1;

    PartUpload(PartBuffers buffers, int size, PartSender send, CancellationToken token)
        : base(FileAccess.Write)
    {
        _buffers = buffers;
        _size = size;
        _send = send;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        buffers.Join();
    }

    /// <summary>S3 takes at most 10,000 parts, of at least 5 MiB. Whole MiB let similar shards share buffers.</summary>
    public static int PartSize(long largestSize) =>
        (int)Math.Clamp(Math.Ceiling(largestSize / 10_000.0 / (1 << 20)), 5, 1024) << 20;

    /// <summary>The first failure stops the other parts. None is under way when this returns or throws.</summary>
    /// <returns>The names of the parts, in the file's order.</returns>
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

    /// <summary>Waits only for parts of this upload, each of which has its time limit.</summary>
    byte[] TakeBuffer()
    {
        while (true)
        {
            _underWay.RemoveAll(part => part.IsCompleted);
            ThrowIfStopped();
            if (_underWay.Count < _atOnce && _buffers.TryTake(_size, _underWay.Count) is { } buffer)
            {
                return buffer;
            }

            Task.WaitAny([.. _underWay]);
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
        _underWay.Add(_parts[^1]);
    }

    string Send(int index, ArraySegment<byte> part)
    {
        try
        {
            var took = Stopwatch.StartNew();
            var name = _send(index, part, _stop.Token);
            _atOnce = (int)Math.Clamp(AllArriveWithin / took.Elapsed, 1, Math.Max(2, MostBytes / _size));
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
            _buffers.GiveBack(part.Array!);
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
            _buffers.GiveBack(_filling);
        }

        _buffers.Leave();
    }

    void AwaitParts() =>
        Task.WhenAll(_underWay).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();

    void ThrowIfStopped()
    {
        // The failure is stored before the stop, so it is read after it.
        if (_stop.IsCancellationRequested)
        {
            _failure?.Throw();
            _stop.Token.ThrowIfCancellationRequested();
        }
    }
}
