using System.Runtime.InteropServices;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// .NET hands OpenSSL the local time, which the C library converts back. .NET takes a TZ such as <c>KST-9</c> for UTC,
/// while the C library applies that rule. Certificates would then be checked against a time that is hours off.
/// </summary>
static class NativeTimeZone
{
    /// <summary>Has to run before other threads read the environment.</summary>
    public static void AgreeWithRuntime()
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
