using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;

namespace Slotwise.Data.Stores;

/// <summary>A store in a local directory or on a mounted volume.</summary>
sealed class DirectoryStore(string root) : IRangeStore
{
    public string Location => root;

    public bool ListsByName => true;

    /// <summary>Lists lazily, folder by folder in name order, as a year of history has six million files.</summary>
    public IEnumerable<StoredFile> List(string prefix, CancellationToken token) =>
        Call(() => ListFolders(prefix)).Order(StringComparer.Ordinal)
            .SelectMany(folder => Call(() => FilesIn(folder, prefix)));

    public long SizeOf(string name, CancellationToken token) => Call(() =>
    {
        using var file = File.OpenRead(Path.Combine(root, name));
        return file.CanSeek ? file.Length : throw new IOException($"{name} is a pipe, and has to be read twice");
    });

    public Stream Read(StoredFile file, CancellationToken token) => new ChunkReader(ReadChunks(file.Name));

    public void ReadRange(string name, long at, Memory<byte> range, CancellationToken token) => Call(() =>
    {
        using var file = File.OpenRead(Path.Combine(root, name));
        file.Position = at;
        file.ReadExactly(range.Span);
        return true;
    });

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token) => Call(() =>
    {
        var path = Path.Combine(root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var file = Create($"{path}.part");
        write(file);
        file.Flush(flushToDisk: true);
        File.Move(file.Name, path, overwrite: true);

        // .NET cannot fsync a directory. Journaling file systems commit the rename when the file is flushed.
        file.Flush(flushToDisk: true);
        return true;
    });

    /// <summary>
    /// Writes a small file. A failure deletes the partial file, as the archiver keeps retrying under new names.
    /// </summary>
    public void Put(string name, ArraySegment<byte> content, CancellationToken token)
    {
        try
        {
            Write(name, content.Count, file => file.Write(content), token);
        }
        catch (TransferException)
        {
            TransferException.Catch(() => Delete($"{name}.part", token));
            throw;
        }
    }

    public void Delete(string name, CancellationToken token) => Call(() =>
    {
        var file = new FileInfo(Path.Combine(root, name));
        if (!file.Directory!.Exists)
        {
            return false;
        }

        file.Delete();
        if (!file.Directory.EnumerateFileSystemInfos().Any())
        {
            file.Directory.Delete();
        }

        return true;
    });

    public void Dispose()
    {
    }

    /// <summary>Creates a file that only its owner and group can read.</summary>
    public static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        options.Share = FileShare.Delete;
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        }

        return new FileStream(path, options);
    }

    public static TransferException Explain(Exception error) => new(
        Failure.StoreRefused,
        $"{error.Message.TrimEnd('.')}: check the path, its permissions and the free space",
        error);

    /// <summary>Lists matching folders. A missing directory counts as empty, as the first backup creates it.</summary>
    List<string> ListFolders(string prefix)
    {
        try
        {
            return
            [
                .. from path in Directory.EnumerateDirectories(root)
                   let name = Path.GetFileName(path)
                   where $"{name}/".StartsWith(prefix, StringComparison.Ordinal)
                       || prefix.StartsWith($"{name}/", StringComparison.Ordinal)
                   select name,
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return File.Exists(root.TrimEnd('/')) ? throw new IOException($"{root} is no directory") : [];
        }
    }

    /// <summary>Lists a folder. It tolerates lost+found, and a folder that another cluster is deleting.</summary>
    List<StoredFile> FilesIn(string folder, string prefix)
    {
        try
        {
            return
            [
                .. from path in Directory.EnumerateFiles(Path.Combine(root, folder))
                   let name = $"{folder}/{Path.GetFileName(path)}"
                   where name.StartsWith(prefix, StringComparison.Ordinal)
                   let file = new FileInfo(path)
                   where StillExists(file)
                   select new StoredFile(name, file.Length),
            ];
        }
        catch (Exception error) when (error is DirectoryNotFoundException
            || (error is UnauthorizedAccessException && IsForeign(folder, prefix)))
        {
            return [];
        }

        // FileInfo.Exists would also be false if access is denied.
        static bool StillExists(FileInfo file) => (int)file.Attributes != -1;
    }

    /// <summary>Whether a folder cannot be what a listing wants, such as a backup of orders-eu for "orders-".</summary>
    static bool IsForeign(string folder, string prefix) => BackupId.Parse(folder) is { } id
        ? prefix.EndsWith('-') && prefix != $"{id.Owner.Name}-"
        : !prefix.StartsWith(HistoryNames.Prefix, StringComparison.Ordinal);

    IEnumerable<ReadOnlyMemory<byte>> ReadChunks(string name)
    {
        using var file = Call(() => File.OpenRead(Path.Combine(root, name)));
        var chunk = new byte[64 << 10];
        for (int count; (count = Call(() => file.Read(chunk))) > 0;)
        {
            yield return chunk.AsMemory(0, count);
        }
    }

    static T Call<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Explain(error);
        }
    }
}
