namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// Finds a program in <c>PATH</c> only. .NET would first try its own directory and the current one, where any checkout
/// can have a file named like a login plugin.
/// </summary>
static class ProgramPath
{
    const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Returns the first match, or null. The result is relative if its entry of <c>PATH</c> is.</summary>
    public static string? Find(string name, Func<string, string?> variable)
    {
        string[] extensions = OperatingSystem.IsWindows()
            ? [.. (variable("PATHEXT") ?? ".com;.exe;.bat;.cmd").Split(';'), ""]
            : [""];
        var directories = variable("PATH") is { Length: > 0 } path ? path.Split(Path.PathSeparator) : [];
        return directories
            .SelectMany(directory => extensions.Select(extension => Path.Combine(directory, name + extension)))
            .FirstOrDefault(IsProgram);
    }

    static bool IsProgram(string file)
    {
        try
        {
            return File.Exists(file) && (OperatingSystem.IsWindows() || (File.GetUnixFileMode(file) & Executable) != 0);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The file is a symbolic link whose target is missing or inaccessible.
            return false;
        }
    }
}
