namespace Slotwise.Data.Replays;

/// <summary>A host whose folder this process can reach.</summary>
public abstract class FolderHost : IReplayHost
{
    public abstract string Name { get; }

    public string Folder { get; private set; } = "";

    /// <summary>A host of the same kind, whose server can run at the same time.</summary>
    /// <param name="lane">From 0. Hosts with the same number share a folder.</param>
    public abstract FolderHost For(int lane);

    public void Enter(CancellationToken token) => Folder = CreateFolder().FullName;

    public void Write(string name, Action<Stream> write, CancellationToken token)
    {
        using var file = File.Create(Path.Combine(Folder, name));
        write(file);
    }

    public abstract int Run(CancellationToken token);

    public FileStream Take(string name, CancellationToken token) =>
        new(Path.Combine(Folder, name), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);

    /// <summary>The folder moves first, as loader.sh may be making a file in it.</summary>
    public void Leave()
    {
        var away = Path.Combine(Path.GetDirectoryName(Folder)!, $"left-{Guid.NewGuid():N}");
        Directory.Move(Folder, away);
        Directory.Delete(away, recursive: true);
    }

    protected abstract DirectoryInfo CreateFolder();
}
