using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>No service mesh takes over the servers' traffic. While the cluster works in one, it is a note.</summary>
static class MeshCheck
{
    const string Name = "mesh";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var works = exam.View.Observation.IsOutOfReach
            || exam.IsChanging
            || exam.Condition(Conditions.Ready)?.Status == "True";
        return
            from mesh in MeshedCondition.Find(exam.View)
            select new Finding(works ? Urgency.Note : Urgency.Warning, Name, mesh.Problem, mesh.Remedy);
    }
}
