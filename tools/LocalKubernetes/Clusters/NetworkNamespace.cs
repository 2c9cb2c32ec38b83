using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Slotwise.LocalKubernetes.Clusters;

/// <summary>Lets a thread open its sockets on another host.</summary>
static partial class NetworkNamespace
{
    const int NetworkKind = 0x40000000;

    /// <summary>The calling thread stays there for good, so it must not belong to the pool.</summary>
    public static void Enter(string path)
    {
        using var file = File.OpenHandle(path);
        if (SetNamespace(file, NetworkKind) != 0)
        {
            throw new Win32Exception();
        }
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int SetNamespace(SafeFileHandle file, int kind);
}
