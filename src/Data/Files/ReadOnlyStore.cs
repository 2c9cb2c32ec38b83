using Slotwise.Data.Stores;

namespace Slotwise.Data.Files;

/// <summary>Exposes the files of an archive, or a temporary file, as a read-only store.</summary>
abstract class ReadOnlyStore(string place) : IStore
{
    public string Place => place;

    public abstract IEnumerable<ListedFile> Files { get; }

    public IEnumerable<StoredFile> List(string start, CancellationToken token) =>
        Files.Where(file => file.Name.StartsWith(start, StringComparison.Ordinal)).Select(file => file.Stored);

    public long SizeOf(string name, CancellationToken token) =>
        Files.FirstOrDefault(file => file.Name == name)?.Size ?? throw TransferException.Damaged("is missing").In(name);

    public abstract Stream Read(StoredFile file, CancellationToken token);

    public void Write(string name, long largestSize, Action<Stream> write, CancellationToken token) =>
        throw new NotSupportedException();

    public void Delete(string name, CancellationToken token) => throw new NotSupportedException();

    public abstract void Dispose();
}
