using System.Text.Json;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Backups;

/// <summary>
/// Passes warnings that contain key names from a restore Job to the CLI through the pod's log, because key names must
/// not appear in a resource's status.
/// </summary>
sealed class KeyWarningLog(LiveApi api, NamespacedName cluster, TextWriter terminal)
{
    const string Prefix = "Warning: ";
    const int Lines = 100;

    /// <summary>
    /// How long the Job waits after logging key names, so that the CLI can read the log. The operator deletes the Job
    /// as soon as it has exited with a result.
    /// </summary>
    static readonly TimeSpan ReadDelay = TimeSpan.FromSeconds(5);

    readonly HashSet<string> _shown = [];

    /// <summary>Runs in the restore Job: logs the messages that contain key names, for the CLI to read.</summary>
    public static async Task WriteAsync(IEnumerable<string> messages, CancellationToken token)
    {
        if (messages.Where(KeyText.HasKeyNames).ToList() is [_, ..] naming)
        {
            // Write a placeholder termination message. If the pod is killed without one, Kubernetes copies the end of
            // the log, with the key names, into the pod's status.
            await File.WriteAllTextAsync(JobCommand.ReportFile, "before its report", token);
            naming.ForEach(message => Console.WriteLine(Prefix + message));
            await Task.Delay(ReadDelay, token);
        }
    }

    /// <summary>Prints the warnings in the log of this RedisRestore's Job, each only once. Runs in the CLI.</summary>
    public async Task ShowAsync(string restore, CancellationToken token)
    {
        try
        {
            var pods = await api.ListAsync<V1Pod>(cluster, RedisClusterLabels.Job, token);
            foreach (var pod in pods.Where(pod => RestoreOf(pod) == restore).Select(pod => NamespacedName.Of(pod)))
            {
                var log = await api.RequestAsync(
                    (client, limit) => client.ReadLogAsync(pod, JobObjects.Container, Lines, false, limit), token);
                var lines = log.Split('\n').Where(line => line.StartsWith(Prefix, StringComparison.Ordinal));
                lines.Where(_shown.Add).ToList().ForEach(terminal.WriteLine);
            }
        }
        catch (Exception error) when (ErrorText.TryDescribe(error) is not null)
        {
            // The pod has not started, or the user may not read logs. The RedisRestore's status has the warnings too,
            // only without key names.
        }
    }

    static string? RestoreOf(V1Pod pod) => (
        from container in pod.Spec!.Containers
        from variable in container.Env ?? []
        where variable.Name == JobTask.Variable
        select JsonSerializer.Deserialize(variable.Value!, JobJson.Default.JobTask)?.InPlace?.Name).FirstOrDefault();
}
