using System.Collections.Concurrent;

namespace Slotwise.Data.Stores;

/// <summary>The store behind a <see cref="StoreRelay"/>. It cannot be written to.</summary>
public sealed class RelayedStore(string location, string password, Func<CancellationToken, Task<Stream>> connect)
    : IRangeStore
{
    const int MaxResponseBytes = 256 << 20;

    readonly RemoteCalls _calls = new(location, _ => null);
    readonly ConcurrentBag<Stream> _free = [];

    public string Location => location;

    public bool KeepsDeletedVersions { get; private set; }

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token)
    {
        using var answer = Request(RelayVerb.List, prefix, 0, 0, token);
        while (answer.BaseStream.Position < answer.BaseStream.Length)
        {
            yield return new StoredFile(answer.ReadString(), answer.ReadInt64());
        }
    }

    public long SizeOf(string name, CancellationToken token) => Request(RelayVerb.Size, name, 0, 0, token).ReadInt64();

    public Stream Read(StoredFile file, CancellationToken token) =>
        new ChunkReader(RemoteCalls.Read(this, file, token));

    public void ReadRange(string name, long at, Memory<byte> range, CancellationToken token) =>
        Request(RelayVerb.Read, name, at, range.Length, token).BaseStream.ReadExactly(range.Span);

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
        throw new NotSupportedException();

    public void Delete(string name, CancellationToken token) =>
        KeepsDeletedVersions = Request(RelayVerb.Delete, name, 0, 0, token).ReadBoolean();

    public void Dispose()
    {
        while (_free.TryTake(out var stream))
        {
            stream.Dispose();
        }
    }

    BinaryReader Request(RelayVerb verb, string name, long at, int length, CancellationToken token)
    {
        var answer = _calls.CallLongRunning("reach the pod that reads", limit => SendAsync(WriteRequest, limit), token);
        var failure = answer.ReadString();
        var reason = failure == nameof(Failure.StoreUnavailable) ? Failure.StoreUnavailable : Failure.StoreRefused;
        return failure.Length == 0
            ? answer
            : throw new TransferException(reason, answer.ReadString()) { IsArchived = answer.ReadBoolean() };

        void WriteRequest(BinaryWriter request)
        {
            request.Write(password);
            request.Write((byte)verb);
            request.Write(name);
            request.Write(at);
            request.Write(length);
        }
    }

    async Task<BinaryReader> SendAsync(Action<BinaryWriter> request, CancellationToken limit)
    {
        var stream = _free.TryTake(out var free) ? free : await connect(limit);
        try
        {
            await RelayFrames.WriteAsync(stream, request, limit);
            var answer = await RelayFrames.ReadAsync(stream, MaxResponseBytes, limit);
            _free.Add(stream);
            return answer;
        }
        catch
        {
            stream.Close();
            throw;
        }
    }
}
