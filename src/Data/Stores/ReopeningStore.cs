namespace Slotwise.Data.Stores;

/// <summary>A thread-safe store that is reopened when its credentials are rotated.</summary>
/// <param name="readLogin">Returns the current credentials in any form; null while they are unreadable.</param>
public sealed class ReopeningStore(Func<IStore> open, Func<string?> readLogin) : IStore
{
    readonly Lock _gate = new();
    string? _login = readLogin();
    IStore _store = open();

    /// <summary>
    /// The previous store, which a request may still use. Older ones are disposed; their callers retry.
    /// </summary>
    IStore? _former;

    public string Location => _store.Location;

    public string? Endpoint => _store.Endpoint;

    public bool KeepsDeletedVersions => _store.KeepsDeletedVersions;

    public bool ListsByName => _store.ListsByName;

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token) => GetCurrent().List(prefix, token);

    public long SizeOf(string name, CancellationToken token) => GetCurrent().SizeOf(name, token);

    public Stream Read(StoredFile file, CancellationToken token) => GetCurrent().Read(file, token);

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) =>
        GetCurrent().Write(name, maxSize, write, token);

    public void Put(string name, ArraySegment<byte> content, CancellationToken token) =>
        GetCurrent().Put(name, content, token);

    public void Delete(string name, CancellationToken token) => GetCurrent().Delete(name, token);

    public void AbortUploads(string start, Func<string, bool> isAbandoned, CancellationToken token) =>
        GetCurrent().AbortUploads(start, isAbandoned, token);

    public void Dispose()
    {
        _former?.Dispose();
        _store.Dispose();
    }

    IStore GetCurrent()
    {
        lock (_gate)
        {
            if (readLogin() is { } login && login != _login)
            {
                var next = open();
                _former?.Dispose();
                _former = _store;
                _store = next;
                _login = login;
            }

            return _store;
        }
    }
}
