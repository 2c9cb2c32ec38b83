using Slotwise.Data.Stores;

namespace Slotwise.Data.Files;

/// <summary>Lists a store's files recursively. Anything unreadable is an error, and is never skipped.</summary>
static class FileListing
{
    const int MaxDepth = 32;

    /// <summary>Returns a file's local path; null if the store is not a local directory.</summary>
    public static string? LocalPath(IStore store, string name) =>
        store is DirectoryStore ? Path.Combine(store.Location, name) : null;

    /// <param name="folder">Empty, or with a trailing slash. A missing folder has no files.</param>
    public static IEnumerable<ListedFile> ListRecursively(IStore store, string folder, CancellationToken token) =>
        LocalPath(store, folder) is { } path
            ? Walk(path, folder, MaxDepth, token)
            : store.List(folder, token).Select(file => new ListedFile(file.Name, file.Size, ChangedAt: null));

    public static ListedFile Get(IStore store, string name, CancellationToken token) => new(
        name,
        store.SizeOf(name, token),
        LocalPath(store, name) is { } path ? File.GetLastWriteTimeUtc(path) : null);

    /// <summary>Returns null if the file is missing or forbidden, which buckets do not distinguish.</summary>
    public static ListedFile? Find(IStore store, string name, CancellationToken token)
    {
        try
        {
            return Get(store, name, token);
        }
        catch (TransferException error) when (!error.IsTransient)
        {
            return null;
        }
    }

    static IEnumerable<ListedFile> Walk(string path, string folder, int depth, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (depth == 0)
        {
            throw new TransferException(Failure.StoreRefused, $"{path} is nested too deeply: check its links");
        }

        return ReadFolder(path).SelectMany(entry => entry.Size is { } size
            ? [new ListedFile(folder + entry.Name, size, entry.ChangedAt)]
            : Walk(Path.Combine(path, entry.Name), $"{folder}{entry.Name}/", depth - 1, token));
    }

    /// <returns>The entries, with a null size for folders.</returns>
    static List<(string Name, long? Size, DateTime ChangedAt)> ReadFolder(string path)
    {
        try
        {
            return
            [
                .. from entry in new DirectoryInfo(path).GetFileSystemInfos()
                       .OrderBy(one => one.Name, StringComparer.Ordinal)
                   where entry.Name != "lost+found"
                   let target = entry.ResolveLinkTarget(returnFinalTarget: true) ?? entry
                   select (entry.Name, (target as FileInfo)?.Length, target.LastWriteTimeUtc),
            ];
        }
        catch (DirectoryNotFoundException) when (!Path.Exists(Path.TrimEndingDirectorySeparator(path)))
        {
            return [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new TransferException(
                Failure.StoreRefused, $"{error.Message.TrimEnd('.')}: check the path and its permissions", error);
        }
    }
}

/// <param name="ChangedAt">Null in a bucket, which knows only the time of the upload.</param>
sealed record ListedFile(string Name, long Size, DateTimeOffset? ChangedAt)
{
    public StoredFile Stored => new(Name, Size);

    public string BaseName => Path.GetFileName(Name);

    /// <summary>The folder, which is empty or has a trailing slash.</summary>
    public string Folder => Name[..^BaseName.Length];
}
