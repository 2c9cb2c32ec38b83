using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds a service mesh that intercepts server traffic. It only warns if the cluster is not Ready.</summary>
static class MeshCheck
{
    const string Name = "mesh";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var works = exam.View.Observation.IsUnreachable
            || exam.IsChanging
            || exam.Condition(Conditions.Ready)?.Status == "True";
        return
            from mesh in MeshedCondition.Find(exam.View)
            select new Finding(works ? Urgency.Note : Urgency.Warning, Name, mesh.Problem, mesh.Remedy);
    }
}
