using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// Checks whether a cluster's servers have enough free memory to fork, as for a full sync, without an OOM kill (law
/// 22).
/// </summary>
public static class ForkHeadroom
{
    /// <summary>
    /// Returns the memory limit of a pod's server; null for none. During an in-place resize, this is the smaller of the
    /// limits in the pod's status and in its spec.
    /// </summary>
    public static long? LimitOf(PodObservation pod) => (long?)
        new[] { PodTemplates.RedisOf(new() { Spec = pod.Pod.Spec })?.Resources, pod.Container?.Resources }
            .Min(RedisConfig.MemoryLimit);

    public static ContainerMemory? Of(Member member) => ContainerMemory.Of(member.Server.Info, LimitOf(member.Pod));

    /// <summary>Returns why a server cannot fork to copy its keys, with the remedy; null if it can.</summary>
    public static string? DescribeShortage(Member member) =>
        Of(member) is { CanFork: false } memory && member.Server.HoldsKeys
            ? $"{member} needs a memory limit of {ByteText.Of(memory.LimitToFork)} to fork, and has "
                + $"{ByteText.Of(memory.Limit)}: raise spec.resources.limits.memory where pods are resized in place; "
                + "otherwise add shards, or lower spec.maxMemoryPercent"
            : null;
}
