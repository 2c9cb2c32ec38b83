using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Status;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Restart;

/// <summary>The pods to restart, as they were when the command started.</summary>
/// <param name="IsRolling">Whether the operator restarts all pods. Otherwise the command evicts one.</param>
sealed record RestartGoal(RedisCluster Cluster, IReadOnlyList<PodObservation> Pods, bool IsRolling)
{
    /// <param name="podName">Null for all pods.</param>
    /// <exception cref="UserErrorException">The restart would lose keys, or would not finish.</exception>
    public static RestartGoal Of(ClusterView view, string? podName)
    {
        var (ns, name) = view.Observation.Key;
        List<PodObservation> pods =
        [
            .. view.Observation.Pods.Where(pod =>
                IsWanted(view, pod) && (podName is null || pod.Name == podName || $"pod/{pod.Name}" == podName)),
        ];
        var goal = new RestartGoal(view.Observation.Cluster, pods, IsRolling: podName is null);
        var objection = view.Spec switch
        {
            _ when view.Observation.Cluster.Metadata.DeletionTimestamp is not null => $"{name} is being deleted",
            { Paused: true } => $"{name} is paused: set spec.paused to false first",
            { Update.Paused: true } when goal.IsRolling => "updates are paused: set spec.update.paused to false first",
            _ when InvalidSpec.Of(view) is [var invalid, ..] => $"correct the spec first: {invalid.Message}",
            _ when pods is [] && goal.IsRolling => $"{name} has no pods: see slotwise status {name} -n {ns}",
            _ when pods is [] =>
                $"{name} has no pod \"{podName}\", or is removing it: see slotwise status {name} -n {ns}",
            _ when goal.FindSoleCopies(view).FirstOrDefault(pod => !goal.KeepsKeys(view, pod)) is { } sole =>
                $"{sole.Name} may have the only copy of its keys, and no complete append-only file on a volume: "
                + (view.Spec.ReplicasPerShard == 0
                    ? "set spec.replicasPerShard to 1 first"
                    : $"wait until its shard has a replica in sync, or see slotwise doctor {name} -n {ns}"),
            _ => null,
        };
        return objection is null ? goal : throw new UserErrorException(objection);
    }

    /// <summary>Lists what applications would notice, which the user has to accept.</summary>
    public List<string> FindWarnings(ClusterView view, IReadOnlyDictionary<string, ServerFacts> facts)
    {
        var sole = FindSoleCopies(view).Select(pod => pod.Name).ToList();
        string[] downtime = sole is []
            ? []
            : [$"no replica can take over from {Examination.Names(sole)}, so those keys are unavailable meanwhile"];
        var manual =
            from change in ManualUsers.Find(view, facts).Concat(ManualSettings.Find(view, facts, []))
            where Pods.Any(pod => change.Pods.Contains(pod.Name))
            select $"{change.Problem}. Before the restart, {change.Remedy}";
        return [.. downtime, .. manual];
    }

    /// <summary>
    /// Returns the pods whose successors are ready. A pod that scaling has removed meanwhile counts too.
    /// </summary>
    public IEnumerable<PodObservation> FindRestarted(ClusterView view) => Pods.Where(old => !IsWanted(view, old)
        || view.MembersOf(old.Shard).Any(member =>
            member.Ordinal == old.Ordinal && member.Pod.Uid != old.Uid && ServerHealth.IsReady(view, member)));

    /// <summary>
    /// Whether the restart is complete. A rolling update also covers pods that were absent at its start, or that a
    /// drain has recreated from the old template.
    /// </summary>
    public bool IsReached(ClusterView view) =>
        FindRestarted(view).Count() == Pods.Count
        && (!IsRolling || (RolloutState.Of(view).Reason is null && AreAllReady(view)));

    /// <summary>Returns what keeps the operator from continuing until the user acts; null if nothing does.</summary>
    public string? FindStall(ClusterView view)
    {
        var stalled = view.Observation.Cluster.Status?.Conditions
            .FirstOrDefault(one => one is { Type: Conditions.Stalled, Status: "True" });

        // While the operator waits for something, such as a replica's sync, a refusal may be about another change.
        return view.Spec.Paused ? "spec.paused is true"
            : IsRolling && view.Spec.Update.Paused ? "spec.update.paused is true"
            : stalled is not null && Rules.Plan(view).Waits is [] ? stalled.Message?.TrimEnd('.')
            : null;
    }

    static bool AreAllReady(ClusterView view) =>
        view.Members.Count(member => IsWanted(view, member.Pod) && ServerHealth.IsReady(view, member))
        == view.Spec.Shards * view.Spec.ServersPerShard;

    /// <summary>
    /// Returns the pods whose keys no other server would serve meanwhile. A rolling update waits for replicas by
    /// itself, so it has such pods only if the spec asks for no replicas.
    /// </summary>
    IEnumerable<PodObservation> FindSoleCopies(ClusterView view) => Pods.Where(pod => IsRolling
        ? view.Spec.ReplicasPerShard == 0
        : !view.MembersOf(pod.Shard).Any(other => other.Pod.Uid != pod.Uid && ServerHealth.IsServing(view, other)));

    /// <summary>
    /// Whether the server's volume has all its keys. A rolling update waits for a running rewrite by itself.
    /// </summary>
    bool KeepsKeys(ClusterView view, PodObservation pod) =>
        view.HasVolume(pod)
        && view.MembersOf(pod.Shard).FirstOrDefault(member => member.Pod.Uid == pod.Uid) is { } member
        && member.Server.Info is { IsAofEnabled: true, IsAofWriteOk: true } info
        && (IsRolling || (info is { IsAofBehind: false, IsAofRewriteOk: true } && !AofRepair.IsDue(view, member)));

    static bool IsWanted(ClusterView view, PodObservation pod) =>
        pod.Shard < view.Spec.Shards && pod.Ordinal < view.Spec.ServersPerShard;
}
