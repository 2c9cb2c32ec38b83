using Slotwise.Reconcilers.Modules;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds modules that the image ships but the servers do not load, so clients lack their commands.</summary>
static class ModuleCheck
{
    const string Name = "modules";

    public static IEnumerable<Finding> Find(Examination exam) =>
        UnloadedModules.Describe(exam.View.Observation, exam.View.Observation.Pods) is { } problem
            ? [new Finding(Urgency.Note, Name, problem, UnloadedModules.Remedy)]
            : [];
}
