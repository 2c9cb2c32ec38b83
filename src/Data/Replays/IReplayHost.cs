namespace Slotwise.Data.Replays;

/// <summary>
/// Runs a temporary server in a working directory. Calls block, and throw an <see cref="IOException"/> whose message
/// includes the remedy.
/// </summary>
public interface IReplayHost
{
    /// <summary>The config file, which is the server's only argument. loader.sh has the same name hardcoded.</summary>
    const string Settings = "replay.conf";

    /// <summary>The file that receives the server's output. loader.sh has the same name hardcoded.</summary>
    const string Log = "log";

    /// <summary>Describes for error messages which Redis server this host runs: "a server of spec.image".</summary>
    string Name { get; }

    /// <summary>Creates an empty working directory.</summary>
    void CreateDirectory(CancellationToken token);

    void Write(string name, Action<Stream> write, CancellationToken token);

    /// <summary>Runs the temporary Redis server until it exits, and returns its exit code.</summary>
    int Run(CancellationToken token);

    /// <summary>
    /// Opens a file in the working directory. It stays readable after <see cref="ReleaseDirectory"/>.
    /// </summary>
    FileStream OpenFile(string name, CancellationToken token);

    /// <summary>Releases the temporary server's working directory, which the host deletes now or later.</summary>
    void ReleaseDirectory();
}
