using Slotwise.Data.Stores;

namespace Slotwise.Bench.History;

/// <summary>Counts the requests that S3 would get for small files.</summary>
sealed class CountingStore(IStore store) : IStore
{
    /// <summary>To begin, to send one part, and to complete.</summary>
    const int OfUpload = 3;

    int _requests;

    public int Requests => _requests;

    public string Location => store.Location;

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token) => Count(1).List(prefix, token);

    public long SizeOf(string name, CancellationToken token) => Count(1).SizeOf(name, token);

    public Stream Read(StoredFile file, CancellationToken token) => Count(1).Read(file, token);

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
        Count(OfUpload).Write(name, maxSize, write, token);

    public void Put(string name, ArraySegment<byte> content, CancellationToken token) =>
        Count(1).Put(name, content, token);

    public void Delete(string name, CancellationToken token) => Count(1).Delete(name, token);

    public void Dispose() => store.Dispose();

    IStore Count(int requests)
    {
        Interlocked.Add(ref _requests, requests);
        return store;
    }
}
