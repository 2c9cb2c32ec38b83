using System.Diagnostics;

namespace Slotwise.Testing;

/// <summary>A real server of a certain version, to be run without a container.</summary>
/// <param name="Server">The command line up to the server's own arguments.</param>
/// <param name="Client">The same of redis-cli or valkey-cli.</param>
/// <param name="Version">In full, such as 9.1.2.</param>
public sealed record ServerProgram(IReadOnlyList<string> Server, IReadOnlyList<string> Client, string Version);

/// <summary>The servers on this machine: the one on the PATH, and those that <c>build/servers.sh</c> brings.</summary>
public static class ServerPrograms
{
    const string Store = "/var/cache/slotwise/servers";
    static readonly string[] FromConda = ["/var/cache/slotwise/redis-8.8/bin", "/var/cache/slotwise/redis-6.2/bin"];

    /// <param name="product"><c>redis</c> or <c>valkey</c>.</param>
    /// <param name="version">As much of it as matters: <c>9</c>, <c>8.1</c>.</param>
    /// <exception cref="InvalidOperationException">It is not on this machine; what to do.</exception>
    public static ServerProgram Find(string product, string version) =>
        Programs(product).Select(program => program with { Version = VersionOf(program) }).FirstOrDefault(program => $"{program.Version}.".StartsWith($"{version}.", StringComparison.Ordinal))
        ?? throw new InvalidOperationException($"there is no {product} {version} on this machine: `make setup` brings what the tests need");

    static IEnumerable<ServerProgram> Programs(string product)
    {
        if ((Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, $"{product}-server"))))
        {
            yield return new ServerProgram([$"{product}-server"], [$"{product}-cli"], "");
        }

        string[] places = Directory.Exists(Store) ? [.. Directory.EnumerateDirectories(Store, $"{product}-*").Order(StringComparer.Ordinal)] : [];
        foreach (var place in places)
        {
            // with its own loader and libraries: those of this machine are another version's
            var libraries = Directory.EnumerateDirectories(Path.Combine(place, "usr/lib"), "*-linux-gnu*").First(folder => Directory.EnumerateFiles(folder, "ld-linux-*").Any());
            string[] Command(string program) => [Directory.EnumerateFiles(libraries, "ld-linux-*").First(), "--library-path", libraries, Path.Combine(place, "usr/bin", program)];
            yield return new ServerProgram(Command($"{product}-server"), Command($"{product}-cli"), "");
        }

        foreach (var folder in FromConda.Where(folder => File.Exists($"{folder}/{product}-server")))
        {
            yield return new ServerProgram([$"{folder}/{product}-server"], [$"{folder}/{product}-cli"], "");
        }
    }

    static string VersionOf(ServerProgram program)
    {
        using var asked = Process.Start(new ProcessStartInfo(program.Server[0], [.. program.Server.Skip(1), "--version"]) { RedirectStandardOutput = true })!;
        return asked.StandardOutput.ReadToEnd().Split(' ').FirstOrDefault(word => word.StartsWith("v=", StringComparison.Ordinal))?[2..] ?? "";
    }
}
