namespace Slotwise.Reconcilers.State;

/// <summary>What is said of a server that the kernel killed for memory. Its log says nothing about that.</summary>
public static class MemoryKill
{
    /// <summary>Follows the name of the pod.</summary>
    public const string Words = "ran out of memory and was killed (OOMKilled)";

    public const string Remedy = "raise spec.resources.limits.memory, or lower spec.maxMemoryPercent";

    public static bool Is(V1ContainerStateTerminated? end) => end?.Reason == "OOMKilled";
}
