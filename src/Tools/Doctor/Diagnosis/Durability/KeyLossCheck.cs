using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>
/// Reports keys that may be missing after a restore or a data loss, and the backups from before a loss that retention
/// is keeping.
/// </summary>
static class KeyLossCheck
{
    const string Name = "keys";

    static readonly TimeSpan Recent = TimeSpan.FromDays(1);

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var seen = exam.View.Observation;
        if (BackupConditions.AdviseOnRestore(exam.View) is { } advice)
        {
            yield return new(Urgency.Warning, Name, advice.Problem, advice.Remedy);
        }

        if (KeyLossAnnotation.Of(seen.CredentialsSecret) is { } loss && seen.At - loss.At < Recent)
        {
            yield return new(
                Urgency.Note,
                Name,
                $"a shard lost keys at {loss.At:yyyy-MM-dd HH:mm} UTC",
                $"to add them from a backup, run {RestoreCommands.AfterLoss(seen.Key, loss.Lost?.Slots)}");
        }

        var holds = seen.Cluster.Status?.Conditions.FirstOrDefault(one => one.Type == Conditions.BackupHeld);
        if (holds?.Message is { } message)
        {
            // The doctor does not read RedisBackups, so split the operator's message into problem and remedy.
            var lines = message.Split(". ", 2);
            yield return new(Urgency.Note, Name, lines[0], string.Concat(lines.Skip(1)));
        }
    }
}
