namespace Slotwise.Data.Stores;

/// <summary>
/// A place for files, whose names have slashes. Calls block, and fail with a <see cref="TransferException"/>.
/// </summary>
public interface IStore : IDisposable
{
    /// <summary>For messages.</summary>
    string Place { get; }

    /// <summary>The endpoint of a bucket, which is empty for Amazon's default. Null for other stores.</summary>
    string? Server => null;

    /// <summary>Whether a deletion has shown that the store keeps the file as a version.</summary>
    bool KeepsDeleted => false;

    /// <summary>Whether a listing has its folders in order, and files with other beginnings cost it nothing.</summary>
    bool ListsByName => false;

    /// <summary>The files whose names begin so. A store that cannot be read fails, and never looks empty.</summary>
    IEnumerable<StoredFile> List(string start, CancellationToken token);

    long SizeOf(string name, CancellationToken token);

    Stream Read(StoredFile file, CancellationToken token);

    /// <summary>The file gets its name only once it is whole and durable.</summary>
    /// <param name="largestSize">Decides how large the parts of an upload are.</param>
    void Write(string name, long largestSize, Action<Stream> write, CancellationToken token);

    /// <summary>Writes a small file with one request.</summary>
    void Put(string name, ArraySegment<byte> content, CancellationToken token) =>
        Write(name, content.Count, file => file.Write(content), token);

    void Delete(string name, CancellationToken token);

    /// <summary>Frees what killed writers have left outside of all files.</summary>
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
