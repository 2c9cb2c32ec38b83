namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>A user or a setting that exists only in the memory of servers, and that a restart loses.</summary>
/// <param name="Problem">What it is, and where.</param>
/// <param name="Remedy">How to keep it.</param>
/// <param name="Pods">The pods whose servers may have it.</param>
sealed record ManualChange(string Problem, string Remedy, IReadOnlyList<string> Pods);
