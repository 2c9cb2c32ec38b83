using System.Diagnostics;

namespace Slotwise.Data.Replays;

/// <summary>Runs the server through loader.sh in another container of the Job's pod, using a shared volume.</summary>
public sealed class SidecarHost(string volume) : FolderHost
{
    public const string FolderName = "replay";

    /// <summary>The name of the file whose creation makes loader.sh, in the sidecar, start a server.</summary>
    public const string Request = "start";

    public const string ExitCode = "exit-code";

    /// <summary>
    /// The file that the sidecar's script (loader.sh) creates several times a second to show that it is running. It is
    /// in the shared volume, and in the folder of each additional parallel replay.
    /// </summary>
    const string Heartbeat = "alive";

    /// <summary>The start timeout. It is long because the container's image may still be being pulled.</summary>
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);
    static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromMinutes(1);

    public override string Name => "a server of spec.image";

    int Lane { get; init; }

    public override FolderHost ForLane(int lane) => new SidecarHost(volume) { Lane = lane };

    public override int Run(CancellationToken token)
    {
        var request = Path.Combine(Folder, Request);
        var exitCode = Path.Combine(Folder, ExitCode);
        var heartbeat = Path.Combine(Lane == 0 ? volume : Folder, Heartbeat);
        File.WriteAllText(request, "");
        for (var sinceHeartbeat = Stopwatch.StartNew(); !File.Exists(exitCode);)
        {
            SystemPlatform.Instance.Sleep(TimeSpan.FromMilliseconds(50), token);
            var hasStarted = !File.Exists(request);
            if (File.Exists(heartbeat))
            {
                File.Delete(heartbeat);
                sinceHeartbeat.Restart();
            }
            else if (sinceHeartbeat.Elapsed > (hasStarted ? HeartbeatTimeout : StartTimeout))
            {
                throw new IOException(hasStarted
                    ? "the container loader has exited: if it ran out of memory, raise "
                        + "spec.restoreFrom.job.resources.limits.memory"
                    : "the container loader has not started the server: see its log, and the pod's events");
            }
        }

        return int.Parse(File.ReadAllText(exitCode), CultureInfo.InvariantCulture);
    }

    /// <summary>Creates an empty folder. On a PVC, it first deletes the one that a killed pod may have left.</summary>
    protected override DirectoryInfo CreateFolder()
    {
        var folder = Path.Combine(volume, Lane == 0 ? FolderName : $"{FolderName}-{Lane}");
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        return Directory.CreateDirectory(folder);
    }
}
