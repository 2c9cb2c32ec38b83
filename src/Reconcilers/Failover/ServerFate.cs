using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// The evidence that a Redis process has exited. Being unresponsive is none: the server may still serve other clients.
/// </summary>
/// <param name="End">How certain the exit is.</param>
/// <param name="Description">The evidence, for messages such as "POD does not answer (DESCRIPTION)".</param>
public sealed record ServerFate(ProcessEnd End, string Description)
{
    /// <summary>An allowance for clock skew and late kubelet reports.</summary>
    static readonly TimeSpan Margin = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Whether waiting will prove the exit. A Ready node kills every process whose pod is gone, and the age of the
    /// replacement pod shows how long the old pod has been gone.
    /// </summary>
    public bool IsProvenInTime { get; init; }

    /// <summary>Whether the kubelet reports that the process was OOM-killed.</summary>
    public bool RanOutOfMemory { get; init; }

    /// <summary>Whether the container has restarted, so that a new process may serve under the same node ID.</summary>
    public bool MayRunAgain { get; init; }

    /// <summary>Whether any connection that a replica still has to the server must be dead.</summary>
    public bool RulesOutConnection => End == ProcessEnd.Proven && !MayRunAgain;

    /// <summary>Returns the fate of an unresponsive server, based on this reconcile's observation.</summary>
    public static ServerFate Of(ClusterView view, NodeId id)
    {
        if (ServerTrace.Of(view, id) is not { } trace)
        {
            return new ServerFate(ProcessEnd.Unknown, $"it is unknown in which pod server {id} ran");
        }

        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Name == trace.Pod);
        return Judge(trace, pod, view.Observation.FindNode, EndsBefore(view));
    }

    /// <summary>Returns the fate of a server, based on the given pod and nodes, which may be read live.</summary>
    /// <param name="pod">The pod that now has the name of the server's pod; null if there is none.</param>
    /// <param name="find">Looks up a Kubernetes node by name.</param>
    /// <param name="endsBefore">See <see cref="EndsBefore"/>.</param>
    public static ServerFate Judge(
        ServerTrace trace, PodObservation? pod, Func<string, NodeObservation?> find, DateTimeOffset endsBefore)
    {
        if (pod is not null && trace.IsIn(pod))
        {
            return JudgePresent(trace, pod, find(pod.NodeName));
        }

        // The server may run in either pod, so the less certain result counts.
        var gone = JudgeGone(trace, pod, find, endsBefore);
        var present = pod?.Uid == trace.PossiblePodUid && pod is not null
            ? JudgePresent(trace, pod, find(pod.NodeName))
            : gone;
        return present.End < gone.End ? present : gone;
    }

    /// <summary>
    /// Returns the longest time that a kubelet takes to kill a deleted pod's process: the grace period plus a margin.
    /// </summary>
    public static TimeSpan EndsWithin(ClusterView view) =>
        TimeSpan.FromSeconds(view.Spec.TerminationGracePeriodSeconds) + Margin;

    /// <summary>
    /// Returns a cutoff time: a process has exited by now if its pod was gone before it, and its node Ready since then.
    /// </summary>
    public static DateTimeOffset EndsBefore(ClusterView view) => view.Observation.At - EndsWithin(view);

    static ServerFate JudgePresent(ServerTrace trace, PodObservation pod, NodeObservation? node)
    {
        if (node is { IsOutOfService: true })
        {
            return new ServerFate(ProcessEnd.Proven, $"its node {pod.NodeName} is out of service");
        }

        var isReporting = node is { IsReady: true };
        var hasEnded = trace.HasEndedIn(pod);

        // The kubelet reports an exit a second late. A firewall can also refuse connections, so this is no proof. A
        // terminating pod hands over in its preStop hook.
        if (isReporting && !hasEnded && pod.Uid == trace.PodUid
            && pod is { IsRefused: true, IsTerminating: false, IsRunning: true })
        {
            return new ServerFate(ProcessEnd.Likely, "nothing listens on its port any more");
        }

        return (hasEnded || trace.IsAnother(pod), isReporting) switch
        {
            (false, true) => new ServerFate(ProcessEnd.Unknown, "its container runs"),
            (false, false) => new ServerFate(ProcessEnd.Unknown, $"its node {pod.NodeName} does not report"),
            (true, true) => new ServerFate(ProcessEnd.Proven, $"node {pod.NodeName} reports that its process exited")
            {
                RanOutOfMemory = pod.RanOutOfMemory,
                MayRunAgain = pod.IsRunning && !trace.IsAnother(pod),
            },
            (true, false) => new ServerFate(
                ProcessEnd.Likely, $"its process exited, and its node {pod.NodeName} does not report any more"),
        };
    }

    static ServerFate JudgeGone(
        ServerTrace trace, PodObservation? pod, Func<string, NodeObservation?> find, DateTimeOffset endsBefore)
    {
        if (trace.HasEnded)
        {
            return new ServerFate(ProcessEnd.Proven, $"its pod is gone, and its process on node {trace.NodeName} exited");
        }

        var what = pod is null ? "its pod is gone" : "its pod was replaced";
        if (trace.NodeName is not { } name)
        {
            return new ServerFate(ProcessEnd.Likely, what);
        }

        return find(name) switch
        {
            null => new ServerFate(ProcessEnd.Proven, $"{what}, and its node {name} does not exist any more"),
            { IsOutOfService: true } =>
                new ServerFate(ProcessEnd.Proven, $"{what}, and its node {name} is out of service"),
            { ReadySince: { } since } when since < endsBefore && pod?.Pod.Metadata.CreationTimestamp < endsBefore =>
                new ServerFate(ProcessEnd.Proven, $"{what} long ago, and its node {name} has since killed the process"),
            var node => new ServerFate(ProcessEnd.Likely, $"{what}, and its node {name} may still run the process")
            {
                IsProvenInTime = pod is not null && node.IsReady,
            },
        };
    }
}

/// <summary>How certain it is that a Redis process has exited.</summary>
public enum ProcessEnd
{
    /// <summary>The process may be alive, but partitioned, busy or suspended.</summary>
    Unknown,

    /// <summary>There is a sign that the process has exited, which is enough to start an election.</summary>
    Likely,

    /// <summary>The process has exited, and serves no clients.</summary>
    Proven,
}
