namespace Slotwise.Reconcilers.State;

/// <summary>Where the operator runs.</summary>
/// <param name="IsOpenShift">Whether the platform assigns every pod's user ID, and rejects any other.</param>
public sealed record OperatorEnvironment(string Namespace, bool IsOpenShift = false)
{
    /// <summary>The operator's pod at startup; null if it does not run in a pod, or may not read it.</summary>
    public V1Pod? Pod { get; init; }
}
