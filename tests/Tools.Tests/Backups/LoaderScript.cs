using System.Diagnostics;
using Slotwise.Testing;

namespace Slotwise.Tools.Tests.Backups;

/// <summary>The container of loader.sh, in a temporary folder and without its port.</summary>
sealed class LoaderScript : IDisposable
{
    readonly List<Process> _started = [];

    public string Volume { get; } = Directory.CreateTempSubdirectory("slotwise-volume-").FullName;

    public Process Start(string script)
    {
        script = script.Replace("/loader", Volume).Replace("'bind 127.0.0.1'", "'port 0' 'unixsocket spare'");
        var start = new ProcessStartInfo("sh", ["-c", script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment["PATH"] = $"{Downloads.FolderOf("valkey-9")}/bin:{start.Environment["PATH"]}";
        start.Environment["SLOTWISE_MODULES"] = "";
        _started.Add(Process.Start(start)!);
        return _started[^1];
    }

    public void Dispose()
    {
        foreach (var process in _started)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        Directory.Delete(Volume, recursive: true);
    }
}
