namespace Slotwise.Data.Replays;

/// <summary>A replay host whose working directory this process can access directly.</summary>
public abstract class FolderHost : IReplayHost
{
    public abstract string Name { get; }

    public string Folder { get; private set; } = "";

    /// <summary>Returns a host of the same kind whose server can run in parallel with those of other lanes.</summary>
    /// <param name="lane">The zero-based lane. Hosts with the same lane share a folder.</param>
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

    /// <summary>Deletes the folder. It is renamed first, because loader.sh may be creating a file in it.</summary>
    public void ReleaseDirectory()
    {
        var away = Path.Combine(Path.GetDirectoryName(Folder)!, $"left-{Guid.NewGuid():N}");
        Directory.Move(Folder, away);
        Directory.Delete(away, recursive: true);
    }

    protected abstract DirectoryInfo CreateFolder();
}
