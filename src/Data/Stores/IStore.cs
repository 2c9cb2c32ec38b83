namespace Slotwise.Data.Stores;

/// <summary>
/// Storage for files with slash-separated names. Calls block, and throw a <see cref="TransferException"/>.
/// </summary>
public interface IStore : IDisposable
{
    /// <summary>The store's location, for messages.</summary>
    string Location { get; }

    /// <summary>The endpoint of a bucket, which is empty for Amazon's default. Null for other stores.</summary>
    string? Endpoint => null;

    /// <summary>Whether a deletion has shown that the store keeps deleted files as versions.</summary>
    bool KeepsDeletedVersions => false;

    /// <summary>
    /// Whether the store lists files in folder name order, and as fast however many lie outside the prefix. A caller
    /// can then stop a listing early.
    /// </summary>
    bool ListsByName => false;

    /// <summary>Lists the files with a name prefix. An unreadable store throws, and never appears empty.</summary>
    IEnumerable<StoredFile> List(string prefix, CancellationToken token);

    long SizeOf(string name, CancellationToken token);

    Stream Read(StoredFile file, CancellationToken token);

    /// <summary>Writes a file, which appears under its name only once it is complete and durable.</summary>
    /// <param name="maxSize">An upper bound on the size, which determines the upload's part size.</param>
    void Write(string name, long maxSize, Action<Stream> write, CancellationToken token);

    /// <summary>Writes a small file with one request.</summary>
    void Put(string name, ArraySegment<byte> content, CancellationToken token) =>
        Write(name, content.Count, file => file.Write(content), token);

    void Delete(string name, CancellationToken token);

    /// <summary>Aborts the multipart uploads that killed writers have left behind.</summary>
    void AbortUploads(string start, Func<string, bool> isAbandoned, CancellationToken token)
    {
    }
}

/// <summary>A store that can read any part of a file.</summary>
interface IRangeStore : IStore
{
    void ReadRange(string name, long at, Memory<byte> range, CancellationToken token);
}

public sealed record StoredFile(string Name, long Size);
