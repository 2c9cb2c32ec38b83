using System.ComponentModel;
using System.Diagnostics;

namespace Slotwise.Tools.Backups;

/// <summary>
/// Keeps a Job off one processor of its host. Servers without a CPU request get a fiftieth of a Job's share, and would
/// nearly stand still while the Job checks files on all processors.
/// </summary>
static class SpareProcessor
{
    public static void Leave()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        using var own = Process.GetCurrentProcess();
        var others = own.ProcessorAffinity & (own.ProcessorAffinity - 1);

        // Linux keeps the set for each thread, and a new thread inherits that of its creator.
        foreach (var task in others == 0 ? [] : new DirectoryInfo("/proc/self/task").GetDirectories())
        {
            try
            {
                using var thread = Process.GetProcessById(int.Parse(task.Name, CultureInfo.InvariantCulture));
                thread.ProcessorAffinity = others;
            }
            catch (Exception error) when (error is ArgumentException or InvalidOperationException or Win32Exception)
            {
                // The thread has ended, or a sandbox forbids the call. The Job works either way.
            }
        }
    }
}
