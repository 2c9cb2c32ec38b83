using System.Runtime.InteropServices;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Makes libc use the same time zone as .NET, which passes OpenSSL a local time that libc converts back. .NET treats a
/// TZ such as <c>KST-9</c> as UTC while libc applies it, so certificate checks would be hours off.
/// </summary>
static class NativeTimeZone
{
    /// <summary>Sets TZ to UTC if .NET uses UTC. It must run before other threads read the environment.</summary>
    public static void AlignWithRuntime()
    {
        if (OperatingSystem.IsLinux()
            && Environment.GetEnvironmentVariable("TZ") is not null
            && TimeZoneInfo.Local.HasSameRules(TimeZoneInfo.Utc))
        {
            _ = setenv([.. "TZ\0"u8], [.. "UTC0\0"u8], overwrite: 1);
        }
    }

    [DllImport("libc")]
    static extern int setenv(byte[] name, byte[] value, int overwrite);
}
