using System.Runtime.InteropServices;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Unmaps the pages of the program's file once the operator has started. Linux maps whole neighbourhoods of the pages
/// that a start touches, and so megabytes of code that only Jobs run. Pages in use come back from the page cache.
/// </summary>
static class StartupPages
{
    const int DontNeed = 4;

    public static ITimer ReleaseSoon(TimeProvider time) =>
        time.CreateTimer(_ => Release(), null, TimeSpan.FromSeconds(15), Timeout.InfiniteTimeSpan);

    /// <summary>The program's mappings of which the file has every byte: read-only, and never changed.</summary>
    public static IEnumerable<(nuint Start, nuint End)> FindUnchanged(IEnumerable<string> smaps, string? program)
    {
        nuint[]? ends = null;
        foreach (var line in smaps)
        {
            switch (line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                case [var range, var rights, .., var file] when !range.EndsWith(':'):
                    ends = rights is "r-xp" or "r--p" && file == program
                        ? Array.ConvertAll(range.Split('-'), address => (nuint)Convert.ToUInt64(address, 16))
                        : null;
                    break;
                case ["Anonymous:", not "0", _]:
                    ends = null;
                    break;
                case ["Swap:", "0", _] when ends is [var start, var end]:
                    yield return (start, end);
                    break;
            }
        }
    }

    static void Release()
    {
        try
        {
            foreach (var (start, end) in FindUnchanged(File.ReadLines("/proc/self/smaps"), Environment.ProcessPath))
            {
                _ = madvise(start, end - start, DontNeed);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Only Linux has that file, and a sandbox may hide it.
        }
    }

    [DllImport("libc")]
    static extern int madvise(nuint address, nuint length, int advice);
}
