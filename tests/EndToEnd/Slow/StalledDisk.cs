using System.Runtime.InteropServices;

namespace Slotwise.EndToEnd.Slow;

/// <summary>Holds the thread that syncs a server's append-only file, as a disk does that does not answer.</summary>
sealed class StalledDisk : IDisposable
{
    const int Seize = 0x4206;
    const int Interrupt = 0x4207;

    readonly TaskCompletionSource _end = new();

    public StalledDisk(string podUid)
    {
        var syncing = Directory.GetDirectories("/proc")
            .Where(process => Read($"{process}/cgroup").Contains(podUid) && Read($"{process}/comm").Contains("-server"))
            .SelectMany(process => Directory.GetDirectories($"{process}/task"))
            .Single(thread => Read($"{thread}/comm").StartsWith("bio_aof", StringComparison.Ordinal));
        var (id, held) = (int.Parse(Path.GetFileName(syncing)), new TaskCompletionSource<long>());

        // The kernel lets the thread go when its tracer ends.
        new Thread(() =>
        {
            held.SetResult(Trace(Seize, id, 0, 0) + Trace(Interrupt, id, 0, 0));
            _end.Task.Wait();
        })
        { IsBackground = true }.Start();
        Assert.Equal(0, held.Task.Result);
    }

    public void Dispose() => _end.SetResult();

    static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (IOException)
        {
            return "";
        }
    }

    [DllImport("libc", EntryPoint = "ptrace")]
    static extern long Trace(int request, int thread, nint address, nint data);
}
