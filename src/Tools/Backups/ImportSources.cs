using Slotwise.Data.Files;
using Slotwise.Data.Stores;

namespace Slotwise.Tools.Backups;

/// <summary>Finds the store or the pipe behind each argument of <c>slotwise import</c>.</summary>
/// <param name="from">The store for arguments that are not URLs.</param>
sealed class ImportSources(string from, Func<string, IStore> open) : IDisposable
{
    readonly Dictionary<string, IStore> _stores = [];

    public void AddTo(InputFiles input, string name)
    {
        if (name == "")
        {
            throw new UserErrorException("FILE is empty: name a file, a folder or a backup");
        }

        if (name.Split("://", 2) is [var scheme, var rest])
        {
            AddUrl(input, scheme, rest);
            return;
        }

        using var pipe = name == "-" ? OpenStandardInput() : FindPipe(Path.Combine(from, name));
        if (pipe is null)
        {
            input.Add(Open(from), name);
        }
        else
        {
            input.Add(pipe, name == "-" ? "standard input" : name);
        }
    }

    public void Dispose()
    {
        foreach (var store in _stores.Values)
        {
            store.Dispose();
        }
    }

    static Stream OpenStandardInput() => Console.IsInputRedirected
        ? Console.OpenStandardInput()
        : throw new UserErrorException("FILE is -, and standard input is a terminal: pipe a file into this command");

    /// <summary>
    /// Opens the path if it is a pipe, such as /dev/stdin. Returns null for a regular or unreadable file, so that the
    /// code that opens regular files reports any error.
    /// </summary>
    static FileStream? FindPipe(string path)
    {
        try
        {
            var file = File.OpenRead(path);
            if (!file.CanSeek)
            {
                return file;
            }

            file.Dispose();
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Adds a file by URL. Errors omit the URL, as it may contain a password or a signature.</summary>
    void AddUrl(InputFiles input, string scheme, string rest)
    {
        if (scheme is not ("s3" or "azure") || rest.Split('/')[0].AsSpan().ContainsAny('@', ':') || rest.Contains('?'))
        {
            throw new UserErrorException(
                $"FILE {scheme}://...: must be s3://BUCKET/PATH or azure://CONTAINER/PATH, without credentials or a "
                + "query. Pipe a download into slotwise import NAME -, and use spec.follow for a running server");
        }

        var slash = rest.TrimEnd('/').LastIndexOf('/');
        input.Add(Open($"{scheme}://{(slash < 0 ? rest : rest[..slash])}"), slash < 0 ? "" : rest[(slash + 1)..]);
    }

    IStore Open(string place)
    {
        if (!_stores.TryGetValue(place, out var store))
        {
            store = open(place);
            _stores[place] = store;
        }

        return store;
    }
}
