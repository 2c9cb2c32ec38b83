using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Reports, with a remedy, damaged data files that a pod's dataset.sh does not repair by itself: either they are the
/// last copy of a shard, or the pod's scripts do not detect the damage.
/// </summary>
public static class ReportDamagedFiles
{
    /// <summary>
    /// How many restarts to wait for before reporting damage that only a crash reveals. The pod's scripts check and
    /// repair the files only after a failed start.
    /// </summary>
    const int RestartsToHeal = 2;

    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from pod in view.Observation.Pods
           where pod is { Server: null, IsTerminating: false }
           let advice = StablePhrases.DamageOf(pod) is { } damage ? AdviseOnDetectedDamage(view, pod, damage)
               : AdviseOnCrash(view, pod)
           where advice is not null
           select new Refusal("DamagedFiles", advice),
    ]);

    static string? AdviseOnDetectedDamage(ClusterView view, PodObservation pod, FileDamage damage)
    {
        var problem = $"{damage.File} of {pod.Name} is damaged";
        if (damage.LacksDiskSpace)
        {
            return $"{problem}, and its volume has no room for a repair: raise spec.storage.size";
        }

        var value = damage.IsNodesConf
            ? NodesConfRecovery.Describe(view, pod, damage.NodeId)
            : damage.NodeId.ToString();
        if (value is null || !IsBestCopy(view, pod))
        {
            return null;
        }

        var unreachable = Siblings(view, pod)
            .Where(other => other.Server is null && StablePhrases.DamageOf(other) is null)
            .Select(other => $"Bring {other.Name} back if you can, as it may have an intact copy. ");
        var effect = damage.IsNodesConf ? "with all its keys"
            : IsSnapshot(damage) ? "with what can be read, which may be few keys, so that a backup may have more"
            : "with every write that can still be read";
        return $"{problem}, and no other server has the keys of shard {pod.Shard}. {string.Concat(unreachable)}"
            + $"To start it {effect}, run: kubectl annotate pod {pod.Name} -n {view.Observation.Key.Namespace} "
            + $"--overwrite {PodAnnotations.StartEmpty}={value}";
    }

    static bool IsSnapshot(FileDamage damage) => Path.GetExtension(damage.File) == ".rdb";

    /// <summary>
    /// Whether this pod's damaged files are the best copy that its shard has left: no other pod of the shard has keys
    /// or is starting. Among several damaged pods, the last master wins.
    /// </summary>
    static bool IsBestCopy(ClusterView view, PodObservation pod) => Siblings(view, pod).All(other => other switch
    {
        { Server: { } server } => !server.HoldsKeys && server.Slots.IsEmpty,
        _ when StablePhrases.DamageOf(other) is not null =>
            (WasMaster(view, pod), -pod.Ordinal).CompareTo((WasMaster(view, other), -other.Ordinal)) > 0,
        _ => !other.IsStarting,
    });

    static string? AdviseOnCrash(ClusterView view, PodObservation pod)
    {
        if (pod is not { Restarts: >= RestartsToHeal, IsAtGate: false, Container.Started: not true }
            || TerminationLog.FindDamagedFile(pod.LastExit) is not { } file)
        {
            return null;
        }

        var ns = view.Observation.Key.Namespace;
        var problem = $"{pod.Name} does not start, as its {file} is damaged";
        if (view.MasterOf(pod.Shard) is { Server: { HoldsKeys: true, Slots.IsEmpty: false } } master)
        {
            var claim = view.Observation.ClaimOf(pod.Name) is { } found
                ? $"kubectl delete pvc {found.Metadata.Name} -n {ns} --wait=false && "
                : "";
            return $"{problem}. {master} has the keys of its shard. "
                + $"To copy them, run: {claim}kubectl delete pod {pod.Name} -n {ns}";
        }

        return $"{problem}, and may be the last copy: delete neither its pod nor its PVC. Its log names what it cannot "
            + "read, such as a command. To correct that below /data, run: "
            + $"kubectl debug {pod.Name} -n {ns} -it --copy-to={pod.Name}-repair --same-node "
            + "--share-processes=false --profile=restricted --container=redis -- sh";
    }

    static bool WasMaster(ClusterView view, PodObservation pod) =>
        view.MemberAnnotations.Any(annotation => annotation.Pod == pod.Name && annotation.IsMaster);

    static IEnumerable<PodObservation> Siblings(ClusterView view, PodObservation pod) =>
        view.Observation.Pods.Where(other => other.Shard == pod.Shard && other.Name != pod.Name);
}
