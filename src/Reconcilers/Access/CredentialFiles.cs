using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Access;

/// <summary>
/// Whether a pod has the present files of the Secret with the credentials, from which its container would restart. A
/// kubelet replaces all files of a Secret at once. One of them is a stamp, which the readiness probe reports in the
/// title of the server's process (volume.sh).
/// </summary>
public static class CredentialFiles
{
    /// <summary>
    /// For pods whose scripts report nothing. A kubelet updates the files at once when the pod changes, and in any case
    /// when it next looks at the pod, after at most 90 s.
    /// </summary>
    static readonly TimeSpan UnreportedWithin = TimeSpan.FromSeconds(100);

    public static bool HaveArrived(ClusterView view, Member member)
    {
        var isTrusted = ReportOf(member) is null && view.Observation.Host(member.Pod.Host) is not { IsReady: false };
        var patience = isTrusted ? UnreportedWithin : ConfigMaps.FilesAreUpdatedWithin;
        return StampOf(view) is { } stamp
            && (ReportOf(member) == stamp || AskedAt(view, member) + patience <= view.Observation.At);
    }

    /// <summary>Asks for the files of those members that lack them, once for each content.</summary>
    public static IEnumerable<IStep> Refresh(ClusterView view, IEnumerable<Member> members) =>
        from member in members
        let stamp = StampOf(view)
        where stamp is not null && ReportOf(member) != stamp && AskedAt(view, member) is null
        let what = $"refresh the files of {member.Pod.Name}"
        select new AnnotatePod(
            ObjectReference.Of(member.Pod.Pod),
            ClusterMetadata.CredentialsAnnotation,
            $"{stamp} {view.Observation.At:O}",
            what,
            new(StepResult.Done, what));

    /// <summary>The stamp that the member's probe reports; null for none.</summary>
    public static string? ReportOf(Member member) =>
        member.Server.Config.GetValueOrDefault(VolumeReport.Directive)?.Split(' ') is [_, _, _, "files", var stamp, ..]
            ? stamp
            : null;

    /// <summary>When the pod's kubelet was asked for the present files; null if it was not.</summary>
    public static DateTimeOffset? AskedAt(ClusterView view, Member member) =>
        member.Pod.Pod.Metadata.Annotations?.GetValueOrDefault(ClusterMetadata.CredentialsAnnotation)?.Split(' ')
            is [var stamp, var time]
        && stamp == StampOf(view)
        && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at)
            ? at
            : null;

    static string? StampOf(ClusterView view) =>
        Credentials.Read(view.Observation.CredentialsSecret, Credentials.StampKey);
}
