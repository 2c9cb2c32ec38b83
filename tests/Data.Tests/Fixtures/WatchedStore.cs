using Slotwise.Data.Stores;
using Slotwise.Data.Streams;

namespace Slotwise.Data.Tests;

/// <summary>Numbers every request to a store and every piece of a file, and calls back before each.</summary>
sealed class WatchedStore(IStore store, Action<int> before) : IStore
{
    int _points;

    public int Points => _points;

    public string Location => store.Location;

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token) => Next(store).List(prefix, token);

    public long SizeOf(string name, CancellationToken token) => Next(store).SizeOf(name, token);

    public Stream Read(StoredFile file, CancellationToken token)
    {
        using var stored = Next(store).Read(file, token);
        var bytes = new MemoryStream(new BinaryReader(stored).ReadBytes((int)file.Size));
        return new SourceStream(buffer => Next(bytes).Read(buffer));
    }

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
        Next(store).Write(name, maxSize, file => write(new SinkStream(bytes => Next(file).Write(bytes))), token);

    public void Delete(string name, CancellationToken token) => Next(store).Delete(name, token);

    public void AbortUploads(string start, Func<string, bool> isAbandoned, CancellationToken token) =>
        Next(store).AbortUploads(start, isAbandoned, token);

    public void Dispose() => store.Dispose();

    T Next<T>(T target)
    {
        before(Interlocked.Increment(ref _points));
        return target;
    }
}
