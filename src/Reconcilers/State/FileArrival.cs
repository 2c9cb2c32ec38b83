namespace Slotwise.Reconcilers.State;

/// <summary>
/// Whether a pod has the present files of the Secret with the credentials, from which its container would restart. A
/// kubelet replaces all files of a Secret at once. One of them is a stamp, which the readiness probe reports in the
/// title of the server's process (volume.sh).
/// </summary>
public static class FileArrival
{
    /// <summary>
    /// For pods whose scripts report nothing. A kubelet updates the files at once when the pod changes, and in any case
    /// when it next looks at the pod, after at most 90 s.
    /// </summary>
    static readonly TimeSpan UnreportedWithin = TimeSpan.FromSeconds(100);

    public static bool HaveArrived(ClusterView view, PodObservation pod)
    {
        var isTrusted = ReportOf(pod) is null && view.Observation.Host(pod.Host) is not { IsReady: false };
        var patience = isTrusted ? UnreportedWithin : ConfigMaps.FilesAreUpdatedWithin;
        return StampOf(view) is { } stamp
            && (ReportOf(pod) == stamp || AskedAt(view, pod) + patience <= view.Observation.At);
    }

    /// <summary>The stamp that the pod's probe reports; null for none.</summary>
    public static string? ReportOf(PodObservation pod) =>
        pod.Server?.Config.GetValueOrDefault(VolumeReport.Directive)?.Split(' ') is [_, _, _, "files", var stamp, ..]
            ? stamp
            : null;

    /// <summary>When the pod's kubelet was asked for the present files; null if it was not.</summary>
    public static DateTimeOffset? AskedAt(ClusterView view, PodObservation pod) =>
        FileRequest.Credentials.Read(pod.Pod) is { } asked && asked.Stamp == StampOf(view) ? asked.At : null;

    public static string? StampOf(ClusterView view) => CredentialKeys.Stamp.Read(view.Observation.CredentialsSecret);
}
