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

    /// <summary>Only code: it is never written to, so the file has every byte of it.</summary>
    static void Release()
    {
        const string Maps = "/proc/self/maps";
        foreach (var line in File.Exists(Maps) ? File.ReadAllLines(Maps) : [])
        {
            if (line.Split(' ') is [var range, "r-xp", .., var file] && file == Environment.ProcessPath)
            {
                var ends = Array.ConvertAll(range.Split('-'), address => (nuint)Convert.ToUInt64(address, 16));
                _ = madvise(ends[0], ends[1] - ends[0], DontNeed);
            }
        }
    }

    [DllImport("libc")]
    static extern int madvise(nuint address, nuint length, int advice);
}
