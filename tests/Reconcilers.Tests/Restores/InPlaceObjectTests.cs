using Slotwise.Data.Catalogue;
using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Tools.Backups;

namespace Slotwise.Reconcilers.Tests.Restores;

/// <summary>The pod of a RedisRestore, its note, and the backups that it needs.</summary>
public sealed class InPlaceObjectTests
{
    const string Id = "orders-20261228-011358.634-7692c3ad3500000000-pinned";

    static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    static readonly BackupStore Own = new() { Volume = new() { ClaimName = "backups" } };

    static readonly RedisCluster Cluster = new()
    {
        Metadata = new() { Name = "orders", NamespaceProperty = "shop", Uid = "1" },
        Spec = new() { Shards = 1, Image = "redis:7.0", Backup = new() { Store = Own } },
    };

    static readonly RedisRestore Restore = new()
    {
        Metadata = new() { Name = "undo", NamespaceProperty = "shop", Uid = "2", CreationTimestamp = Now },
        Spec = new() { Cluster = "orders", From = new() { Id = "latest" } },
    };

    /// <summary>With another hash, an upgrade would repeat finished restores, and bring deleted keys back.</summary>
    [Fact]
    public void A_spec_has_the_hash_that_commit_7130f71f_has_stored()
    {
        var from = new RedisRestoreSource { Store = Own, Time = "2027-01-12T09:41:07Z" };
        var full = Restore with { Spec = Restore.Spec with { From = from } };

        Assert.Equal("3224967288dc159b", RestoreRun.SpecHashOf(Restore));
        Assert.Equal("a12767b47b57128a", RestoreRun.SpecHashOf(full));
    }

    [Fact]
    public void A_hash_that_format_23_has_cancelled_marks_no_restore_as_done()
    {
        var sparing = Restore with { Spec = Restore.Spec with { Except = ["session:*"] } };
        var run = RestoreRun.Begin(sparing, Cluster, Now);
        var other = CompletedRestores.None.Add(RestoreRun.Begin(Restore, Cluster, Now)).Hashes;

        var done = new CompletedRestores($"{other} -{other}").Add(run);

        Assert.False(run.IsOf(Restore));
        Assert.Equal((true, false), (done.Contains(sparing), done.Contains(Restore)));
    }

    [Theory]
    [InlineData("backups", "/store")]
    [InlineData("other", "/store /undo-store")]
    public void Each_claim_is_mounted_once(string source, string paths)
    {
        var task = TaskOf(new() { Volume = new() { ClaimName = source } }, Own);

        Assert.Equal(paths.Split(' '), ContainerOf(task).VolumeMounts!.Skip(1).Select(mount => mount.MountPath));
        Assert.Equal(paths.Split(' ')[^1], StoreMount.ForOwnStore(task).Directory);
    }

    [Theory]
    [InlineData("ours")]
    [InlineData(null)]
    public void The_pinned_backup_never_uses_the_login_of_the_source(string? own)
    {
        var task = TaskOf(BucketWith("theirs"), BucketWith(own));
        var secrets = ContainerOf(task).Env!.ToDictionary(one => one.Name, one => one.ValueFrom?.SecretKeyRef?.Name);

        Assert.Equal("theirs", secrets["AWS_ACCESS_KEY_ID"]);
        Assert.Equal(own, StoreMount.ReadForOwnStore(task, "AWS_ACCESS_KEY_ID", secrets.GetValueOrDefault));

        static BackupStore BucketWith(string? secret) =>
            new() { S3 = new() { Bucket = "b", CredentialsSecret = secret is null ? null : new() { Name = secret } } };
    }

    [Fact]
    public void A_result_comes_back_with_its_namespace_and_an_approval_fits_no_other_cluster()
    {
        var run = RestoreRun.Begin(Restore, Cluster, Now) with { Stage = RestoreStage.Ended, Result = new("", "") };
        var back = Restore with { Metadata = Restore.Metadata.With(RestoreRun.Annotation.To(run)) with { Uid = "3" } };
        var other = Cluster with { Metadata = Cluster.Metadata with { Uid = "4" } };

        Assert.False(RestoreRun.IsUnfinished(back));
        Assert.True(RestoreRun.IsUnfinished(back with { Spec = back.Spec with { Mode = RestoreMode.Exact } }));
        Assert.NotEqual(run.ApprovalToken, RestoreRun.Begin(Restore, other, Now).ApprovalToken);
    }

    [Fact]
    public void Retention_and_deletion_spare_the_source_and_the_way_back()
    {
        var uses = new BackupUses(BackupId.Parse(Id)!, JobStores.PlaceOf(Own, "shop"), [Cluster], []);
        var half = Cluster with { Status = new() { Conditions = [new() { Type = "Restoring", Status = "True" }] } };

        Assert.True(BackupPlan.MayRestoreFrom(Restore, Cluster, Now));
        Assert.True(IsNeededWith(null));
        Assert.True(IsNeededWith(new() { Source = Id }));
        Assert.True(IsNeededWith(new() { Source = "other", UndoBackup = Id }));
        Assert.False(IsNeededWith(new() { Source = "other" }));
        Assert.Null(uses.RestoringCluster);
        Assert.NotNull((uses with { Clusters = [half] }).RestoringCluster);

        bool IsNeededWith(RedisRestoreStatus? status) =>
            (uses with { Restores = [Restore with { Status = status }] }).OpenRestore is not null;
    }

    [Fact]
    public void A_cluster_knows_its_own_backups_and_its_last_restores()
    {
        var id = $"{new BackupId(BackupOwner.Of("orders", "shop/1", Now), Now, IsPinned: true)}";
        Assert.True(RestoreSourceId.IsCreatedBy(id, "shop/1", Now));
        Assert.False(RestoreSourceId.IsCreatedBy(id, "shop/2", Now));
        Assert.False(RestoreSourceId.IsCreatedBy(id, "shop/1", Now.AddSeconds(1)));

        var run = RestoreRun.Begin(Restore, Cluster, Now);
        var done = CompletedRestores.None.Add(run);
        Assert.Equal((true, false), (done.Contains(Restore), done.IsFull));
        Assert.False(done.Contains(Restore with { Spec = Restore.Spec with { Slots = "1" } }));
        done = Enumerable.Range(0, CompletedRestores.Capacity)
            .Aggregate(done, (all, n) => all.Add(run with { Name = $"{n}" }));
        Assert.Equal((false, true), (done.Contains(Restore), done.IsFull));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_image_of_another_version_fails_instead_of_ignoring_a_part_of_its_task(bool knowsOption)
    {
        string[] options = [.. ContainerOf(TaskOf(Own, Own)).Args!.Skip(1)];
        var error = Assert.Single(knowsOption
            ? JobCommand.Build().Parse([$"{JobObjects.VersionOption}=99.0.0"]).Errors
            : new System.CommandLine.Command("job").Parse(options).Errors);
        var state = new V1ContainerState(Terminated: new(ExitCode: 1, Message: error.Message));
        var status = new V1PodStatus(ContainerStatuses: [new() { Name = JobObjects.Container, State = state }]);
        var run = new JobRun(new() { Metadata = new() }, [new() { Metadata = new(), Status = status }]);

        Assert.Empty(JobCommand.Build().Parse(options).Errors);
        Assert.Contains($"its image is not Slotwise {JobObjects.Version}", run.Problem);
    }

    [Theory]
    [InlineData(true, "the RedisCluster's spec.backup.job")]
    [InlineData(false, "spec.from.job")]
    public void A_remedy_names_the_settings_that_the_pod_has_and_asks_for_another_run(bool usesBackupJob, string field)
    {
        var order = TaskOf(Own, Own).InPlace! with { UsesBackupJob = usesBackupJob };

        var remedy = InPlaceRestoreJob.Reword(
            new(Data.Failure.ReplayFailed, "raise spec.restoreFrom.job.resources.limits.memory"), order);

        Assert.Matches($"^raise {field}.resources.limits.memory.*repeat slotwise restore", remedy);
    }

    [Fact]
    public void A_former_key_also_opens_a_named_store()
    {
        var from = Restore.Spec.From with { Store = Own, EncryptionSecret = new() { Name = "former" } };
        var spec = Restore.Spec with { From = from };

        Assert.Empty(RedisRestoreRules.Check(spec, Own));
        Assert.Equal("former", spec.ToRestoreFrom(Own).Store!.EncryptionSecret!.Name);
    }

    static JobTask TaskOf(BackupStore source, BackupStore undo) => new("shop", "orders", source)
    {
        Source = new("latest", null, []),
        InPlace = new("undo", "run", IsExact: true, Slots: null) { UndoStore = undo },
    };

    static V1Container ContainerOf(JobTask task) =>
        JobObjects.Build(Cluster, Cluster, task, new(), isOpenShift: false).Spec!.Template!.Spec!.Containers[0];
}
