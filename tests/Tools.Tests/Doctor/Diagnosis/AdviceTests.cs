using Slotwise.Entities;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Tests.Doctor.Diagnosis;

/// <summary>The doctor builds its findings from facts, whatever the words of the status.</summary>
public sealed class AdviceTests
{
    [Fact]
    public void An_overdue_backup_is_told_as_the_operator_tells_it()
    {
        var backup = new RedisClusterBackup { Schedule = "0 3 * * *", Store = new() };
        var exam = new Patient(Given.Cluster(3))
            .Spec(spec => spec with { Backup = backup })
            .Reported(Conditions.BackupOverdue, "True", "TooOld")
            .Is(given => given.Observed(seen => seen with
            {
                Cluster = seen.Cluster with
                {
                    Status = seen.Cluster.Status! with { LastBackupTime = Given.Now.AddDays(-2) },
                },
            }))
            .Examine();

        var (_, _, problem, remedy) = Assert.Single(BackupAgeCheck.Find(exam));

        Assert.Equal(
            "the last good backup is of 2025-12-30 12:00 UTC, and one was due at 2025-12-31 03:00 UTC", problem);
        Assert.Equal("see kubectl describe redisbackups.redis.slotwise.dev", remedy);
        Assert.Equal($"{problem}: {remedy}", Assert.Single(BackupConditions.Build(exam.View)).Message);
    }

    [Fact]
    public void The_remedy_for_an_absent_pod_names_that_pod()
    {
        var exam = new Patient(Given.Cluster(3).Silent("orders-1-1")).Examine();

        var (_, _, _, remedy) = Assert.Single(PodCheck.FindAbsent(exam));

        Assert.Contains("kubectl describe pod orders-1-1 -n", remedy, StringComparison.Ordinal);
    }
}
