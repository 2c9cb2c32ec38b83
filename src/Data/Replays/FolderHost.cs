namespace Slotwise.Data.Replays;

/// <summary>A replay host whose working directory this process can access directly.</summary>
public abstract class FolderHost : IReplayHost
{
    public abstract string Name { get; }

    public string Folder { get; private set; } = "";

    /// <summary>Returns a host of the same kind with its own folder, so that replays can run in parallel.</summary>
    /// <param name="lane">The zero-based number of the parallel worker. Equal numbers share a folder.</param>
    public abstract FolderHost ForLane(int lane);

    public void CreateDirectory(CancellationToken token) => Folder = CreateFolder().FullName;

    public void Write(string name, Action<Stream> write, CancellationToken token)
    {
        using var file = File.Create(Path.Combine(Folder, name));
        write(file);
    }

    public abstract int Run(CancellationToken token);

    public FileStream OpenFile(string name, CancellationToken token) =>
        new(Path.Combine(Folder, name), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);

    /// <summary>
    /// Deletes the temporary server's working directory. It is renamed first, because the sidecar's script (loader.sh)
    /// may be creating a file in it.
    /// </summary>
    public void ReleaseDirectory()
    {
        var away = Path.Combine(Path.GetDirectoryName(Folder)!, $"left-{Guid.NewGuid():N}");
        Directory.Move(Folder, away);
        Directory.Delete(away, recursive: true);
    }

    protected abstract DirectoryInfo CreateFolder();
}
