using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Reconcilers.Tests.Backups;

public sealed class BackupPlanTests
{
    static readonly DateTimeOffset Start = new(2026, 7, 1, 0, 0, 0, TimeSpan.Zero);

    static readonly RedisClusterBackup Nightly = new()
    {
        Store = new() { Volume = new() { ClaimName = "backups" } },
        Schedule = "0 3 * * *",
        TimeZone = "Europe/Berlin",
    };

    static readonly RedisCluster Cluster = new()
    {
        Metadata = Named("orders"),
        Spec = new() { Shards = 1, Image = "redis:7.0", Backup = Nightly },
    };

    static readonly RedisBackup Open = new() { Metadata = Named("open"), Spec = new() { Cluster = "orders" } };

    [Theory]
    [InlineData(59, "")]
    [InlineData(60, "create RedisBackup orders-20260701-0100")]
    public void A_schedule_goes_by_its_time_zone(int minutes, string steps) =>
        Assert.Equal(steps, Decide(new([], "image"), minutes));

    [Fact]
    public void A_time_has_one_backup_also_where_the_clock_of_the_API_server_is_behind() =>
        Assert.Equal("", Decide(new([Ended("orders-20260701-0100")], "image"), minutes: 61));

    [Fact]
    public void Only_the_last_failures_of_a_schedule_stay() => Assert.Equal(
        "delete RedisBackup a", Decide(new([Ended("a"), Ended("b"), Ended("c"), Ended("d")], "image"), minutes: 0));

    [Fact]
    public void A_backup_that_has_ended_is_not_made_again_but_a_copy_of_its_manifest_is()
    {
        var ended = Ended("ended");
        var copy = ended with { Metadata = ended.Metadata with { Name = "copy" } };

        Assert.Equal("", Decide(new([ended], "image"), minutes: 0));
        Assert.Equal("create Job orders-slotwise-backup", Decide(new([copy, Open], "image"), minutes: 0));
    }

    [Theory]
    [InlineData("runs", 600, "")]
    [InlineData("waits", 9, "")]
    [InlineData("waits", 11, "record on RedisBackup open: JobFailed")]
    [InlineData("killed", 1, "")]
    [InlineData("killed", 11, "record on RedisBackup open: JobFailed")]
    [InlineData("reports", 1, "record on RedisBackup open: WrongKey")]
    public void A_Job_ends_well_badly_or_never(string what, int minutes, string steps)
    {
        var job = JobObjects.Build(Cluster, Open, new("shop", "orders", Nightly.Store), new(), isOpenShift: false);
        var owner = job.Metadata.OwnerReferences![0];
        V1ContainerState state = what switch
        {
            "runs" => new(Running: new()),
            "waits" => new(Waiting: new("ErrImagePull")),
            _ => new(Terminated: new(1, Message: what == "killed" ? "{" : new JobReport("WrongKey", "").ToJson())),
        };
        var pod = new V1Pod
        {
            Metadata = Named("pod") with { OwnerReferences = [owner with { Uid = "job" }] },
            Status = new(ContainerStatuses: [new() { Name = JobObjects.Container, State = state }]),
        };
        var seen = new JobObservation([Open], "image")
        {
            Jobs = [job with { Metadata = job.Metadata with { Uid = "job" } }],
            Pods = [pod],
        };

        Assert.Equal(steps, Decide(seen, minutes));
        Assert.Equal("delete Job orders-slotwise-backup", Decide(seen with { Backups = [Ended("open")] }, minutes));
    }

    [Fact]
    public void A_restored_namespace_keeps_its_identity_and_a_copy_elsewhere_does_not()
    {
        var secret = JobSecret.Build(Cluster, null, new(6379, null, [])) with { Metadata = Named("secret") };
        var restored = Cluster with { Metadata = Cluster.Metadata with { Uid = "new" } };
        var copy = restored with { Metadata = restored.Metadata with { NamespaceProperty = "test" } };

        Assert.Equal("shop/orders", JobSecret.IdentityOf(restored, secret));
        Assert.Equal("test/new", JobSecret.IdentityOf(copy, secret));
    }

    [Theory]
    [InlineData("0 0 3 * * *", "UTC", "", "spec.backup.schedule: 0 0 3 * * *: must have five fields")]
    [InlineData("0 3 30 2 *", "UTC", "", "spec.backup.schedule: 0 3 30 2 *: never fires")]
    [InlineData("0 3 1 * 1", "UTC", "", "spec.backup.schedule: 0 3 1 * 1: sets both day and weekday")]
    [InlineData("@daily", "Europe/Berln", "", "spec.backup.timeZone: Europe/Berln: is not a time zone")]
    [InlineData("@daily", "../../../dev/zero", "", "spec.backup.timeZone")]
    [InlineData("@daily", "UTC", "a/../../b", "spec.backup.store.prefix: a/../../b: must be a path inside")]
    public void A_mistake_is_named(string schedule, string zone, string prefix, string message)
    {
        var backup =
            Nightly with { Schedule = schedule, TimeZone = zone, Store = Nightly.Store with { Prefix = prefix } };

        RedisClusterValidation.TryValidate(
            Cluster with { Spec = Cluster.Spec with { Backup = backup } }, out var errors);

        Assert.StartsWith(message, $"{Assert.Single(errors)}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "UTC", "OnSchedule")]
    [InlineData(26, "UTC", "TooOld")]
    [InlineData(1, "Europe/Berln", "InvalidSchedule")]
    public void The_status_says_when_the_last_backup_is_too_old(int hours, string zone, string reason)
    {
        var seen = new ClusterObservation
        {
            At = Start.AddHours(hours),
            ObservedSince = Start,
            Cluster = With(Nightly with { TimeZone = zone }) with { Status = new() { LastBackupTime = Start } },
            Objects = new(),
            Pods = [],
        };

        Assert.Equal(reason, Assert.Single(BackupConditions.Build(new ClusterView(seen))).Reason);
    }

    [Fact]
    public void A_wrong_schedule_stops_no_backup_of_the_user() => Assert.Equal(
        "create Job orders-slotwise-backup", Decide(new([Open], "image"), 0, Nightly with { Schedule = "daily" }));

    [Fact]
    public void A_failed_backup_tells_what_retention_has_deleted()
    {
        var kept = new KeptBackups(KeptBackups.SeriesIdOf("ours", Nightly.Store), Start, ["spared"]);
        RedisBackup[] all =
        [
            Stored("old", -1), Stored("spared", -1), Stored("elsewhere", -1, "other"), Stored("new", 0),
            Ended("failed", new("StoreRefused", "") { Kept = kept }),
        ];

        Assert.Equal("delete RedisBackup old", Decide(new(all, "image"), minutes: 0));

        static RedisBackup Stored(string id, int day, string? prefix = null) => Ended(id, new(JobReport.Completed, "")
        {
            Backup = new(id, Nightly.Store with { Prefix = prefix }, "ours", Start.AddDays(day), 1, 1, 1),
        });
    }

    [Theory]
    [InlineData("backups", 1, true)]
    [InlineData("backups", 25, false)]
    [InlineData("other", 1, false)]
    public void Retention_waits_a_day_for_a_restore_from_its_bucket(string bucket, int hours, bool waits)
    {
        var source = With(Nightly with { Store = new() { S3 = new() { Bucket = "backups" }, Prefix = "redis" } });
        var store = new BackupStore { S3 = new() { Bucket = bucket, Region = "north" }, Prefix = "redis/" };
        var other = new RedisCluster
        {
            Metadata = Named("copy") with { NamespaceProperty = "test" },
            Spec = Cluster.Spec with { RestoreFrom = new() { Store = store, Id = "latest" } },
        };

        Assert.Equal(waits, BackupPlan.MayRestoreFrom(other, source, Start.AddHours(hours)));
    }

    [Theory]
    [InlineData("shop", true)]
    [InlineData("test", false)]
    public void A_claim_of_the_same_name_is_the_same_store_only_in_one_namespace(string ns, bool waits)
    {
        var other = new RedisCluster
        {
            Metadata = Named("copy") with { NamespaceProperty = ns },
            Spec = Cluster.Spec with { RestoreFrom = new() { Store = Nightly.Store, Id = "latest" } },
        };

        Assert.Equal(waits, BackupPlan.MayRestoreFrom(other, Cluster, Start));
    }

    [Theory]
    [InlineData(9, "Ready Reconciling")]
    [InlineData(11, "Ready Stalled Reconciling")]
    public void A_backup_without_its_cluster_stalls_after_ten_minutes(int minutes, string types)
    {
        var plan = new BackupPlan("orders", null, null, new([Open], "image"), Start.AddMinutes(minutes), false);

        var status = BackupStatus.Of(Open, plan, refusal: null, Start);

        Assert.Equal(("Pending", types), (status.State, string.Join(' ', status.Conditions.Select(one => one.Type))));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(158)]
    [InlineData(1000)]
    public void No_pinned_backup_counts_as_expired_and_the_report_fits(int pins)
    {
        var ids = Enumerable.Range(0, pins).Select(number => $"{number}".PadLeft(80, 'a')).ToList();

        var kept = KeptBackups.Of(KeptBackups.SeriesIdOf("ours", Nightly.Store), Start, ids);

        Assert.DoesNotContain(ids, id => kept.Excludes(new(id, Nightly.Store, "ours", Start.AddDays(-1), 1, 1, 1)));
        Assert.InRange((new JobReport("", "") with { Kept = kept }).ToJson().Length, 0, 2000);
    }

    static RedisCluster With(RedisClusterBackup spec) => Cluster with { Spec = Cluster.Spec with { Backup = spec } };

    static V1ObjectMeta Named(string name) =>
        new() { Name = name, NamespaceProperty = "shop", Uid = name, CreationTimestamp = Start };

    static RedisBackup Ended(string name, JobReport? report = null) => Open with
    {
        Metadata = Named(name) with
        {
            Labels = new Dictionary<string, string> { [RedisClusterLabels.Scheduled] = "orders" },
            Annotations = new Dictionary<string, string>
            {
                [JobReport.Annotation.Name] =
                    ((report ?? new JobReport("WrongKey", "")) with { Resource = name }).ToJson(),
            },
        },
    };

    static string Decide(JobObservation seen, int minutes, RedisClusterBackup? spec = null)
    {
        var secret = JobSecret.Build(Cluster, null, new(6379, null, []), [new(Credentials.BackupUser, "password")]);
        secret = secret with { Metadata = Named("secret") };
        var plan = new BackupPlan("orders", With(spec ?? Nightly), secret, seen, Start.AddMinutes(minutes), false);
        return string.Join(", ", plan.Steps.Select(step => step.Description));
    }
}
