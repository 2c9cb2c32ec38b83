using System.Collections.Concurrent;
using System.Diagnostics;
using Slotwise.Entities.Tests;

namespace Slotwise.Testing;

/// <summary>
/// The programs that build/versions.txt pins. The first test that needs one installs it, so an IDE needs no set-up.
/// </summary>
static class Downloads
{
    static readonly ConcurrentDictionary<string, Lazy<string>> Folders = new();

    /// <param name="name">As build/install.sh takes it.</param>
    public static string FolderOf(string name) => Folders.GetOrAdd(name, _ => new(() => Install(name))).Value;

    public static string PathOf(string name, string program) => Path.Combine(FolderOf(name), "bin", program);

    static string Install(string name)
    {
        using var script = Process.Start(new ProcessStartInfo($"{Repository.Root}/build/install.sh", [name])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;

        // The output is one line, which cannot fill its pipe meanwhile.
        var errors = script.StandardError.ReadToEnd();
        var folder = script.StandardOutput.ReadToEnd().TrimEnd('\n');
        script.WaitForExit();
        return script.ExitCode == 0 ? folder : throw new InvalidOperationException(errors);
    }
}
