using Slotwise.Reconcilers.Modules;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Modules that the image brings, and whose commands clients will miss.</summary>
static class ModuleCheck
{
    const string Name = "modules";

    public static IEnumerable<Finding> Find(Examination exam) =>
        UnloadedModules.Describe(exam.View.Observation, exam.View.Observation.Pods) is { } problem
            ? [new Finding(Urgency.Note, Name, problem, UnloadedModules.Remedy)]
            : [];
}
