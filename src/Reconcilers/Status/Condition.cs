namespace Slotwise.Reconcilers.Status;

public sealed record Condition(string Type, bool IsTrue, string Reason, string Message);
