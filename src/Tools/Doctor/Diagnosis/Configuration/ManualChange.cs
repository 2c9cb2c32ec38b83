namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>A user or setting that exists only in the memory of the listed pods, so a restart loses it.</summary>
sealed record ManualChange(string Problem, string Remedy, IReadOnlyList<string> Pods);
