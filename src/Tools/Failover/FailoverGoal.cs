using Slotwise.Reconcilers.Failover;

namespace Slotwise.Tools.Failover;

/// <summary>The replica to promote and its master, as they were when the command started.</summary>
public sealed record FailoverGoal(NamespacedName Cluster, Member Candidate, Member Master)
{
    /// <exception cref="UserErrorException">That pod cannot become master.</exception>
    public static FailoverGoal Of(ClusterView view, string podName)
    {
        var key = view.Observation.Key;
        var cluster = $"{key.Name} -n {key.Namespace}";
        if (view.Spec.Paused)
        {
            throw new UserErrorException($"{key.Name} is paused: set spec.paused to false first");
        }

        var pod = view.Observation.Pods.FirstOrDefault(pod => pod.Name == podName || $"pod/{pod.Name}" == podName)
            ?? throw new UserErrorException(view.Spec.ReplicasPerShard == 0
                ? $"{key.Name} has no replicas: raise spec.replicasPerShard first"
                : $"{key.Name} has no pod \"{podName}\": name a replica that slotwise status {cluster} lists");
        var candidate = view.Members.FirstOrDefault(member => member.Pod.Uid == pod.Uid && !pod.IsTerminating)
            ?? throw new UserErrorException(
                $"{pod.Name} {(pod.IsTerminating ? "is being deleted" : $"does not answer ({pod.WhyNoAnswer})")}: "
                + "name another replica, or try again when it is ready");
        var master = view.MasterOf(pod.Shard) ?? throw new UserErrorException(
            $"shard {pod.Shard} has no answering master that could hand over: see slotwise doctor {cluster}");
        return RequestedHandovers.FindObjection(master, candidate) is { } objection
            ? throw new UserErrorException(objection)
            : new FailoverGoal(key, candidate, master);
    }

    public HandoverRequest? FindRequest(ClusterView view) =>
        view.Observation.Pod(Candidate.Shard, Candidate.Ordinal) is { } pod ? HandoverRequest.On(pod) : null;

    /// <summary>
    /// Returns the success message of <c>slotwise failover</c> once the chosen replica is the master and the old master
    /// is its synced replica, and null until then.
    /// </summary>
    public string? FindSuccess(ClusterView view)
    {
        if (view.MasterOf(Candidate.Shard)?.Id != Candidate.Id
            || !view.IsFormed
            || view.Find(Master.Id) is not { Server.IsInSync: true } former
            || former.Server.Myself.MasterId != Candidate.Id)
        {
            return null;
        }

        List<string> lines = [$"{Candidate} is the master of shard {Candidate.Shard}, and {Master} is its replica."];
        if (former.Pod.Uid != Master.Pod.Uid || former.Pod.Restarts != Master.Pod.Restarts)
        {
            lines.Add($"{Master} has restarted meanwhile. If it crashed, its last writes may be lost.");
        }

        if (SpreadMasters.CanSpread(view))
        {
            lines.Add("Masters share a node or a zone, so the operator will spread them in five minutes. "
                + "To keep these roles, set spec.scheduling.respread to false.");
        }

        return string.Join('\n', lines);
    }

    /// <summary>Names the shard's current master, to explain why a requested failover has not succeeded.</summary>
    public string DescribeRoles(ClusterView view) => view.MasterOf(Candidate.Shard) switch
    {
        null => $"no master of shard {Candidate.Shard} answers",
        var master when master.Id == Candidate.Id =>
            $"{master} is the master, but not all servers agree yet, or {Master} is not in sync with it",
        var master => $"{master} is the master",
    };
}
