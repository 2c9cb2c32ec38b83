namespace Slotwise.Reconcilers.State;

/// <summary>Where the operator runs.</summary>
/// <param name="Namespace">The namespace of its pod.</param>
/// <param name="IsOpenShift">Whether the platform chooses the user of every pod, and refuses any other.</param>
public sealed record OperatorPlace(string Namespace, bool IsOpenShift = false)
{
    /// <summary>Its pod as it started; null if it runs in none, or may not read it.</summary>
    public V1Pod? Pod { get; init; }
}
