using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// What is known of the end of a process. That it does not answer says nothing: it may serve other clients.
/// </summary>
/// <param name="End">How much is known.</param>
/// <param name="Description">What is known, as in "POD does not answer (DESCRIPTION)".</param>
public sealed record NodeFate(ProcessEnd End, string Description)
{
    /// <summary>For clocks that differ and for reports that are late.</summary>
    static readonly TimeSpan Margin = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Whether time alone will prove the end. A host that reports ends every process without a pod, and the age of the
    /// new pod tells since when the old one is gone.
    /// </summary>
    public bool IsProvenInTime { get; init; }

    /// <summary>Whether its kubelet reports that the kernel killed it for memory.</summary>
    public bool RanOutOfMemory { get; init; }

    /// <summary>Whether its container has started anew, so that another process may serve under its id.</summary>
    public bool MayRunAgain { get; init; }

    /// <summary>Whether a connection that a replica still has to the node can only be a dead one.</summary>
    public bool RulesOutConnection => End == ProcessEnd.Proven && !MayRunAgain;

    /// <summary>The fate of a node that does not answer, from what was observed.</summary>
    public static NodeFate Of(ClusterView view, NodeId id)
    {
        if (NodeTrace.Of(view, id) is not { } trace)
        {
            return new NodeFate(ProcessEnd.Unknown, $"it is unknown in which pod server {id} ran");
        }

        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Name == trace.Pod);
        return Judge(trace, pod, view.Observation.Host, EndsBefore(view));
    }

    /// <summary>The fate of a node, from what was just read.</summary>
    /// <param name="trace">Where it ran.</param>
    /// <param name="pod">The pod that has the name of its pod now; null if there is none.</param>
    /// <param name="find">Finds a host by its name.</param>
    /// <param name="endsBefore">See <see cref="EndsBefore"/>.</param>
    public static NodeFate Judge(
        NodeTrace trace, PodObservation? pod, Func<string, HostObservation?> find, DateTimeOffset endsBefore)
    {
        if (pod is not null && trace.IsIn(pod))
        {
            return JudgePresent(trace, pod, find(pod.Host));
        }

        // The node may run in either pod, so the less certain result counts.
        var gone = JudgeGone(trace, pod, find, endsBefore);
        var present = pod?.Uid == trace.PossiblePodUid && pod is not null
            ? JudgePresent(trace, pod, find(pod.Host))
            : gone;
        return present.End < gone.End ? present : gone;
    }

    /// <summary>
    /// How long a kubelet takes at most to end a process without a pod: the pod's grace period and a margin.
    /// </summary>
    public static TimeSpan EndsWithin(ClusterView view) =>
        TimeSpan.FromSeconds(view.Spec.TerminationGracePeriodSeconds) + Margin;

    /// <summary>
    /// If a pod was gone before this time, and its host has reported since before it, the process has ended by now.
    /// </summary>
    public static DateTimeOffset EndsBefore(ClusterView view) => view.Observation.At - EndsWithin(view);

    static NodeFate JudgePresent(NodeTrace trace, PodObservation pod, HostObservation? host)
    {
        if (host is { IsOutOfService: true })
        {
            return new NodeFate(ProcessEnd.Proven, $"its node {pod.Host} is out of service");
        }

        var isReporting = host is { IsReady: true };
        var hasEnded = trace.HasEndedIn(pod);

        // A kubelet reports the end of a process a second later. A firewall may refuse connections as well, so this is
        // no proof. A pod that is being deleted hands over in its hook.
        if (isReporting && !hasEnded && pod.Uid == trace.PodUid
            && pod is { IsRefused: true, IsTerminating: false, IsRunning: true })
        {
            return new NodeFate(ProcessEnd.Likely, "nothing listens on its port any more");
        }

        return (hasEnded || trace.IsAnother(pod), isReporting) switch
        {
            (false, true) => new NodeFate(ProcessEnd.Unknown, "its container runs"),
            (false, false) => new NodeFate(ProcessEnd.Unknown, $"its node {pod.Host} does not report"),
            (true, true) => new NodeFate(ProcessEnd.Proven, $"node {pod.Host} reports that its process ended")
            {
                RanOutOfMemory = pod.RanOutOfMemory,
                MayRunAgain = pod.IsRunning && !trace.IsAnother(pod),
            },
            (true, false) => new NodeFate(
                ProcessEnd.Likely, $"its process ended, and its node {pod.Host} does not report any more"),
        };
    }

    static NodeFate JudgeGone(
        NodeTrace trace, PodObservation? pod, Func<string, HostObservation?> find, DateTimeOffset endsBefore)
    {
        if (trace.HasEnded)
        {
            return new NodeFate(ProcessEnd.Proven, $"its pod is gone, and its process on node {trace.Host} had ended");
        }

        var what = pod is null ? "its pod is gone" : "its pod was replaced";
        if (trace.Host is not { } name)
        {
            return new NodeFate(ProcessEnd.Likely, what);
        }

        return find(name) switch
        {
            null => new NodeFate(ProcessEnd.Proven, $"{what}, and its node {name} does not exist any more"),
            { IsOutOfService: true } =>
                new NodeFate(ProcessEnd.Proven, $"{what}, and its node {name} is out of service"),
            { ReadySince: { } since } when since < endsBefore && pod?.Pod.Metadata.CreationTimestamp < endsBefore =>
                new NodeFate(ProcessEnd.Proven, $"{what} long ago, and its node {name} has ended the process since"),
            var host => new NodeFate(ProcessEnd.Likely, $"{what}, and its node {name} may still run the process")
            {
                IsProvenInTime = pod is not null && host.IsReady,
            },
        };
    }
}

/// <summary>How much is known of the end of a process.</summary>
public enum ProcessEnd
{
    /// <summary>It may live, and be partitioned, busy or stopped.</summary>
    Unknown,

    /// <summary>There is a sign that it ended: enough to ask other masters for votes.</summary>
    Likely,

    /// <summary>It ended, and serves nothing any more.</summary>
    Proven,
}
