using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>Throttles the archiver's background work by pausing before each request to the store.</summary>
sealed class ThrottledStore(ArchiveContext context) : IStore
{
    const int FilesPerPage = 1000;

    public string Location => context.Store.Location;

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token)
    {
        var count = 0;
        foreach (var file in Pause(token).List(prefix, token))
        {
            yield return file;
            if (++count % FilesPerPage == 0)
            {
                Pause(token);
            }
        }
    }

    public long SizeOf(string name, CancellationToken token) => Pause(token).SizeOf(name, token);

    public Stream Read(StoredFile file, CancellationToken token) => Pause(token).Read(file, token);

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
        Pause(token).Write(name, maxSize, write, token);

    public void Delete(string name, CancellationToken token) => Pause(token).Delete(name, token);

    public void AbortUploads(string start, Func<string, bool> isAbandoned, CancellationToken token) =>
        Pause(token).AbortUploads(start, isAbandoned, token);

    public void Dispose()
    {
    }

    IStore Pause(CancellationToken token)
    {
        context.Platform.Sleep(context.Limits.SweepPause, token);
        return context.Store;
    }
}
