namespace Slotwise.Reconcilers.State;

/// <summary>Detects and describes an OOM kill of a server, which the server's own log does not mention.</summary>
public static class OomKill
{
    /// <summary>The text that follows the pod's name in events and status messages about an OOM kill.</summary>
    public const string Message = "ran out of memory and was killed (OOMKilled)";

    public const string Remedy = "raise spec.resources.limits.memory, or lower spec.maxMemoryPercent";

    public static bool Is(V1ContainerStateTerminated? exit) => exit?.Reason == "OOMKilled";
}
