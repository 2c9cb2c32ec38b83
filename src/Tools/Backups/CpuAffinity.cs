using System.ComponentModel;
using System.Diagnostics;

namespace Slotwise.Tools.Backups;

/// <summary>
/// Keeps a Job off one CPU of its node. Servers without a CPU request get a fiftieth of a Job's share, and would starve
/// while the Job checks files on all CPUs.
/// </summary>
static class CpuAffinity
{
    public static void LeaveOneCpuFree()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        using var own = Process.GetCurrentProcess();
        var others = own.ProcessorAffinity & (own.ProcessorAffinity - 1);

        // On Linux, affinity is per thread, and a new thread inherits it from its creator.
        foreach (var task in others == 0 ? [] : new DirectoryInfo("/proc/self/task").GetDirectories())
        {
            try
            {
                using var thread = Process.GetProcessById(int.Parse(task.Name, CultureInfo.InvariantCulture));
                thread.ProcessorAffinity = others;
            }
            catch (Exception error) when (error is ArgumentException or InvalidOperationException or Win32Exception)
            {
                // The thread has exited, or a sandbox forbids setting CPU affinity. The Job also works without it.
            }
        }
    }
}
