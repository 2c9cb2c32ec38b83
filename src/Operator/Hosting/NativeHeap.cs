using System.Runtime.InteropServices;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Keeps the glibc heap small, which holds OpenSSL's certificates and buffers. By default it has up to eight arenas per
/// CPU of the node. Short-lived threads spread over them, and each arena stays at its peak size.
/// </summary>
static class NativeHeap
{
    const int ArenaMax = -8;

    static readonly bool IsGlibc =
        NativeLibrary.TryLoad("libc.so.6", out var libc) && NativeLibrary.TryGetExport(libc, "malloc_trim", out _);

    /// <summary>Threads that start from now on share the arenas that exist.</summary>
    public static void StopAddingArenas()
    {
        if (IsGlibc)
        {
            _ = mallopt(ArenaMax, 1);
        }
    }

    /// <summary>Gives free pages back to the system.</summary>
    public static void Trim()
    {
        if (IsGlibc)
        {
            _ = malloc_trim(0);
        }
    }

    [DllImport("libc")]
    static extern int mallopt(int parameter, int value);

    [DllImport("libc")]
    static extern int malloc_trim(nuint keptBytes);
}
