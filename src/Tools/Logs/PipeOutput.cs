using Microsoft.Win32.SafeHandles;

namespace Slotwise.Tools.Logs;

static class PipeOutput
{
    /// <summary>EPIPE on Linux and macOS, which .NET reports as the exception's HResult.</summary>
    public const int BrokenPipe = 32;

    /// <summary>
    /// Opens standard output if it is a pipe, and otherwise returns null. Unlike the console's writer, this one throws
    /// an <see cref="IOException"/> once the reader has exited, so that <c>logs --follow | head</c> ends.
    /// </summary>
    public static StreamWriter? TryOpen()
    {
        if (OperatingSystem.IsWindows() || !Console.IsOutputRedirected)
        {
            return null;
        }

        var stream = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        if (stream.CanSeek)
        {
            stream.Dispose();
            return null;
        }

        return new StreamWriter(stream) { AutoFlush = true };
    }
}
