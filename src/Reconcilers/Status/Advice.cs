namespace Slotwise.Reconcilers.Status;

/// <summary>A problem and its remedy. A condition joins them, and <c>slotwise doctor</c> shows them apart.</summary>
public sealed record Advice(string Reason, string Problem, string Remedy)
{
    public Condition ToCondition(string type, string separator) =>
        new(type, true, Reason, Problem + separator + Remedy);
}
