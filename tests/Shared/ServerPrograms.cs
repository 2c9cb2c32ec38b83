namespace Slotwise.Testing;

/// <summary>A real server of a certain version, to be run without a container.</summary>
/// <param name="Server">The command line up to the server's own arguments.</param>
/// <param name="Client">The same of redis-cli or valkey-cli.</param>
public sealed record ServerProgram(IReadOnlyList<string> Server, IReadOnlyList<string> Client);

/// <summary>The servers that build/versions.txt pins.</summary>
public static class ServerPrograms
{
    /// <summary>For tests in which the version does not matter.</summary>
    public static string Default => Find("redis", "7.0").Server[0];

    /// <summary>Only Debian has Redis 8.0 and Valkey 8.1, so their tests are explicit.</summary>
    static bool NeedsRoot(string version) => version is "8.0" or "8.1";

    /// <param name="product"><c>redis</c> or <c>valkey</c>.</param>
    /// <param name="version">As in the name of its pin: <c>9</c>, <c>8.1</c>.</param>
    /// <exception cref="InvalidOperationException">It cannot be installed; what to do.</exception>
    public static ServerProgram Find(string product, string version)
    {
        return new(CommandOf($"{product}-server"), CommandOf($"{product}-cli"));

        string[] CommandOf(string program) => NeedsRoot(version)
            ? WithOwnLibraries(RootOf(product, version), program)
            : [Downloads.PathOf($"{product}-{version}", program)];
    }

    /// <summary>A file system whose /usr has the server, the shells and their tools.</summary>
    public static string RootOf(string product, string version) => Downloads.FolderOf($"root-{product}-{version}");

    static string[] WithOwnLibraries(string root, string program)
    {
        var loader = Directory.EnumerateDirectories($"{root}/usr/lib", "*-linux-gnu*")
            .SelectMany(folder => Directory.EnumerateFiles(folder, "ld-linux-*")).First();
        return [loader, "--library-path", Path.GetDirectoryName(loader)!, $"{root}/usr/bin/{program}"];
    }
}
