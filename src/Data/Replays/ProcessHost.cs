using System.ComponentModel;
using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace Slotwise.Data.Replays;

/// <summary>Runs a server as a local child process, in a folder that only the current user can access.</summary>
public sealed class ProcessHost(string program) : FolderHost
{
    static readonly string[] Programs = ["valkey-server", "redis-server"];

    /// <summary>The only environment variables that the server inherits. Others may hold store credentials.</summary>
    static readonly string[] PassedVariables = ["PATH", "LD_LIBRARY_PATH"];

    public override string Name => program;

    public static IEnumerable<ProcessHost> FindOnPath()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        var paths =
            from folder in folders.Where(Path.IsPathRooted)
            from name in Programs
            select Path.Combine(folder, name);
        return paths.Where(File.Exists).DistinctBy(Path.GetFileName).Select(path => new ProcessHost(path));
    }

    public override FolderHost ForLane(int lane) => new ProcessHost(program);

    public override int Run(CancellationToken token)
    {
        using var log = File.OpenHandle(Path.Combine(Folder, IReplayHost.Log), FileMode.Create, FileAccess.Write);
        using var server = Start(log);
        using var killOnCancel = token.Register(() => server.Kill(entireProcessTree: true));
        server.WaitForExit();
        token.ThrowIfCancellationRequested();
        return server.ExitCode;
    }

    protected override DirectoryInfo CreateFolder() => Directory.CreateTempSubdirectory("slotwise-replay-");

    Process Start(SafeFileHandle log)
    {
        using var nothing = File.OpenNullHandle();
        var start = new ProcessStartInfo(program, [IReplayHost.Settings])
        {
            WorkingDirectory = Folder,
            StandardInputHandle = nothing,
            StandardOutputHandle = log,
            StandardErrorHandle = log,
        };
        if (OperatingSystem.IsLinux())
        {
            start.KillOnParentExit = true;
        }

        foreach (var name in start.Environment.Keys.Except(PassedVariables).ToList())
        {
            start.Environment.Remove(name);
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception error)
        {
            throw new IOException(error.Message, error);
        }
    }
}
