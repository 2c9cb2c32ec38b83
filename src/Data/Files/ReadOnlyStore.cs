using Slotwise.Data.Stores;

namespace Slotwise.Data.Files;

/// <summary>Exposes the files of an archive, or a temporary file, as a read-only store.</summary>
abstract class ReadOnlyStore(string location) : IStore
{
    public string Location => location;

    public abstract IEnumerable<ListedFile> Files { get; }

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token) =>
        Files.Where(file => file.Name.StartsWith(prefix, StringComparison.Ordinal)).Select(file => file.Stored);

    public long SizeOf(string name, CancellationToken token) =>
        Files.FirstOrDefault(file => file.Name == name)?.Size
            ?? throw TransferException.Damaged("is missing").WithLocation(name);

    public abstract Stream Read(StoredFile file, CancellationToken token);

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
        throw new NotSupportedException();

    public void Delete(string name, CancellationToken token) => throw new NotSupportedException();

    public abstract void Dispose();
}
