using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Moves terminating pods from a deleted StatefulSet to its successor, as Kubernetes adopts no terminating pod. This
/// breaks a deadlock: a terminating master waits for a new replica, but a StatefulSet deleted in the foreground stays
/// until its pods are gone, and a new one stops at the first pod name that is taken.
/// </summary>
public static class AdoptTerminatingPods
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from pod in view.Observation.Pods
           where pod is { IsTerminating: true, Server: not null } && pod.Shard < view.Spec.Shards
           let step = view.StatefulSet(pod.Shard) is { } set ? Plan(pod.Pod.Metadata, set.Metadata) : null
           where step is not null
           select step,
    ]);

    static ChangeOwners<V1Pod>? Plan(V1ObjectMeta pod, V1ObjectMeta set)
    {
        var others = (pod.OwnerReferences ?? []).Where(owner => owner.Controller != true).ToList();
        var controller = new V1OwnerReference
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Name = set.Name!,
            Uid = set.Uid!,
            Controller = true,
        };
        return (IsDeleted: set.DeletionTimestamp is not null, IsOwner: pod.IsControlledBy(set.Uid)) switch
        {
            (IsDeleted: true, IsOwner: true) =>
                new(pod, others, $"detach pod {pod.Name} from the deleted StatefulSet {set.Name}"),
            (IsDeleted: false, IsOwner: false) =>
                new(pod, [.. others, controller], $"let StatefulSet {set.Name} adopt the terminating pod {pod.Name}"),
            _ => null,
        };
    }
}
