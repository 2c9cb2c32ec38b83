using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;

namespace Slotwise.Data.Stores;

/// <summary>A directory of this machine, or of a mounted volume.</summary>
sealed class DirectoryStore(string root) : IRangeStore
{
    public string Place => root;

    public bool ListsByName => true;

    /// <summary>One folder at a time, in the order of their names. A year of history has six million files.</summary>
    public IEnumerable<StoredFile> List(string start, CancellationToken token) =>
        Call(() => ListFolders(start)).Order(StringComparer.Ordinal)
            .SelectMany(folder => Call(() => FilesIn(folder, start)));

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

    public void Write(string name, long largestSize, Action<Stream> write, CancellationToken token) => Call(() =>
    {
        var path = Path.Combine(root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var file = Create($"{path}.part");
        write(file);
        file.Flush(flushToDisk: true);
        File.Move(file.Name, path, overwrite: true);

        // .NET cannot flush a directory. Journalling file systems commit the new name with the file.
        file.Flush(flushToDisk: true);
        return true;
    });

    /// <summary>An archiver tries a full volume every few seconds, under ever new names.</summary>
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

    /// <summary>A file that only its user and group may read.</summary>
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

    /// <summary>The first backup makes the directory, so one that is missing is empty.</summary>
    List<string> ListFolders(string start)
    {
        try
        {
            return
            [
                .. from path in Directory.EnumerateDirectories(root)
                   let name = Path.GetFileName(path)
                   where $"{name}/".StartsWith(start, StringComparison.Ordinal)
                       || start.StartsWith($"{name}/", StringComparison.Ordinal)
                   select name,
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return File.Exists(root.TrimEnd('/')) ? throw new IOException($"{root} is no directory") : [];
        }
    }

    /// <summary>A volume has lost+found, and another cluster may be deleting a folder.</summary>
    List<StoredFile> FilesIn(string folder, string start)
    {
        try
        {
            return
            [
                .. from path in Directory.EnumerateFiles(Path.Combine(root, folder))
                   let name = $"{folder}/{Path.GetFileName(path)}"
                   where name.StartsWith(start, StringComparison.Ordinal)
                   let file = new FileInfo(path)
                   where IsThere(file)
                   select new StoredFile(name, file.Length),
            ];
        }
        catch (Exception error) when (error is DirectoryNotFoundException
            || (error is UnauthorizedAccessException && IsForeign(folder, start)))
        {
            return [];
        }

        // Exists would also be false for a file that may not be looked at.
        static bool IsThere(FileInfo file) => (int)file.Attributes != -1;
    }

    /// <summary>Who lists "orders-" does not mean the backups of orders-eu.</summary>
    static bool IsForeign(string folder, string start) => BackupId.Parse(folder) is { } id
        ? start.EndsWith('-') && start != $"{id.Owner.Name}-"
        : !start.StartsWith(HistoryNames.Start, StringComparison.Ordinal);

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
