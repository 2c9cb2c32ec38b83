using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that the last good backup is recent and would survive deletion of the namespace.</summary>
static class BackupAgeCheck
{
    const string Name = "backup";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        if (exam.Condition(Conditions.BackupOverdue) is { Status: "True" }
            && exam.View.Spec.Backup is { Schedule: not null } backup)
        {
            var advice = BackupConditions.AdviseOnAge(exam.View, backup);
            yield return new Finding(Urgency.Warning, Name, advice.Problem, advice.Remedy);
        }

        if (exam.View.Spec.Backup?.Store.Volume is { ClaimName: var claim })
        {
            yield return new Finding(
                Urgency.Note,
                Name,
                $"backups are stored on the PVC {claim}, which is deleted with its namespace",
                "give its volume the reclaim policy Retain, or use spec.backup.store.s3 or azure");
        }
    }
}
