using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Reconciles.Backups;

/// <summary>Backups whose Job ends well, badly or never, under an operator that dies at every write.</summary>
public sealed class BackupJobTests
{
    readonly ClusterCase _world = ClusterCase.Formed(2, 1);
    readonly JobModel _jobs;

    public BackupJobTests()
    {
        _jobs = new JobModel(_world);
        _world.CrashAtEveryWrite();
        _world.Change(spec => spec with { Backup = new() { Store = new() { Volume = new() { ClaimName = "b" } } } });
    }

    List<string?> States => [.. _world.Kubernetes.Store.List<RedisBackup>().Select(one => one.Status?.State)];

    [Theory]
    [InlineData(JobCourse.EndsWell, "Completed", 2)]
    [InlineData(JobCourse.EndsBadly, "Failed", 1)]
    [InlineData(JobCourse.NeverStarts, "Failed", 1)]
    public void Each_backup_is_made_once_and_then_nothing_is_written(JobCourse course, string state, int made)
    {
        var servers = _world.Servers;
        _jobs.Course = course;
        Ask("first");
        Ask("second");

        _world.RunUntil(() => States[0] == state, within: 700);
        _jobs.Course = JobCourse.EndsWell;
        _world.RunUntil(() => States[1] == "Completed");
        _world.Run(10);
        var writes = _world.Writes;
        _world.Run(30);

        Assert.Equal((made, writes), (_jobs.Finished, _world.Writes));
        Assert.InRange(_world.Deaths, 10, 100);
        Assert.Empty(_world.Kubernetes.Store.List<V1Job>());
        Assert.Equal(servers, _world.Servers);
        Assert.NotNull(_world.Status.LastBackupTime);
    }

    [Fact]
    public void A_deleted_backup_is_the_last_good_one_no_more()
    {
        Ask("only");
        _world.RunUntil(() => _world.Status.LastBackupTime is not null, within: 700);
        var backup = _world.Kubernetes.Store.List<RedisBackup>().Single();
        var made = JobReport.Of(backup)!;

        var deleted = made with { Reason = JobReport.Expired, Backup = null, DeletedBackupTime = made.Backup!.TakenAt };
        var annotations = new JsonObject { [JobReport.Annotation.Name] = deleted.ToJson() };
        _world.Patch<RedisBackup>("only", $$"""{"metadata": {"annotations": {{annotations}} } }""");

        _world.RunUntil(() => _world.Status.LastBackupTime is null);
        Assert.Contains("no backup", _world.Condition("BackupOverdue").Message);
    }

    [Fact]
    public void A_backup_that_never_ends_holds_slots_back_and_no_failover()
    {
        _jobs.Course = JobCourse.NeverEnds;
        Ask("endless");
        _world.RunUntil(() => _jobs.HasBegun);

        _world.Change(spec => spec with { Shards = 1 });
        var replica = _world.Replica(1);
        _world.End(_world.Master(1));
        _world.Run(90);

        Assert.Equal((true, 8192), (replica.View.IsMaster, replica.View.Slots.Count));
        _world.Delete<RedisBackup>("endless");
        _world.Settle();
        _world.AssertShape(1, 1);
    }

    [Fact]
    public void One_backup_makes_up_for_the_times_that_no_operator_saw()
    {
        _world.Change(spec => spec with { Backup = spec.Backup! with { Schedule = "*/2 * * * *" } });
        _world.RunUntil(() => States is ["Completed"], within: 200);

        _world.Wait(360);
        _world.Run(40);

        Assert.Equal(["Completed", "Completed"], States);
    }

    [Fact]
    public void A_running_backup_deletes_nothing_once_a_restore_has_come()
    {
        _world.Change(spec => spec with { Backup = spec.Backup! with { Keep = new() { Last = 1 } } });
        _jobs.Course = JobCourse.NeverEnds;
        Ask("second");
        _world.RunUntil(() => _jobs.HasBegun);
        Assert.NotNull(_jobs.LastTask!.Keep);

        var copy = ClusterCase.NewCluster(change: spec => spec with { RestoreFrom = new() { Backup = "first" } });
        _world.Create(copy with { Metadata = copy.Metadata with { Name = "copy" } });
        _world.Run(2);
        _jobs.Course = JobCourse.EndsWell;
        _world.RunUntil(() => States is ["Completed"]);

        Assert.Equal((1, null), (_jobs.Finished, _jobs.LastTask.Keep));
    }

    [Fact]
    public void A_corrected_store_reaches_the_Job_that_waits()
    {
        _jobs.Course = JobCourse.NeverStarts;
        Ask("first");
        _world.RunUntil(() => _world.Kubernetes.Store.List<V1Job>().Any());

        _world.Change(spec => spec with { Backup = new() { Store = spec.Backup!.Store with { Prefix = "right" } } });
        _world.Run(20);
        _jobs.Course = JobCourse.EndsWell;

        _world.RunUntil(() => States is ["Completed"]);
        Assert.Equal("right", _jobs.LastTask!.Store.Prefix);
    }

    [Fact]
    public void A_pin_reaches_the_Job_that_runs()
    {
        _world.Change(spec => spec with { Backup = spec.Backup! with { Keep = new() { Last = 1 } } });
        Ask("first");
        _world.RunUntil(() => States is ["Completed"]);
        _jobs.Course = JobCourse.NeverEnds;
        Ask("second");
        _world.RunUntil(() => States[1] == "Running");

        _world.Patch<RedisBackup>("first", """{"spec": {"pinned": true}}""");
        _world.Run(20);

        Assert.Equal(["backup-1"], _jobs.LastTask!.Exemptions!.Pinned);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Retention_learns_of_a_shard_that_lost_its_keys_and_not_of_a_failover(bool arePodsDeleted)
    {
        _world.End(_world.Master(0));
        _world.Settle();
        Ask("first");
        _world.RunUntil(() => States is ["Completed"]);
        Assert.Null(_jobs.LastTask!.Exemptions!.LostAt);
        var before = _world.Simulator.Time.GetUtcNow();

        _world.Forget(_world.Master(1).View.Slots);
        foreach (var server in new[] { _world.Master(1), _world.Replica(1) })
        {
            _world.End(server);
            if (arePodsDeleted)
            {
                _world.Delete<V1Pod>(server.Name);
            }
        }

        _world.Settle();
        Ask("second");
        _world.RunUntil(() => States[1] == "Completed");
        Assert.InRange(
            _jobs.LastTask.Exemptions.LostAt!.Value, before.AddSeconds(-1), _world.Simulator.Time.GetUtcNow());
    }

    void Ask(string name) => _world.Create(new RedisBackup
    {
        Metadata = new() { Name = name, NamespaceProperty = ClusterCase.Key.Namespace },
        Spec = new() { Cluster = ClusterCase.Key.Name },
    });
}
