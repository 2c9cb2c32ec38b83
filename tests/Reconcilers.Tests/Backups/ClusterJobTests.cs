using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Restores;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Scaling;

namespace Slotwise.Reconcilers.Tests.Backups;

/// <summary>What a cluster does beside the Jobs of its backups and its restore.</summary>
public sealed class ClusterJobTests
{
    const string Waits = "waits: Restoring";
    const string Restore = "orders-slotwise-restore";

    static readonly BackupStore Store = new() { Volume = new() { ClaimName = "backups" } };

    static readonly RuleTable Table = new(view => RestoreCluster.Plan(view, isSettled: true))
    {
        { "the field is added to a cluster that exists", WantsRestore(Given.Cluster(2)) },
        { "half a restore has lost its Job", Closed(isHalf: true), $"create Job {Restore}", Waits },
        { "the RedisBackup is still being made", FromOpenBackup(of: "other"), Waits },
        { "the RedisBackup waits for this very cluster", FromOpenBackup(of: "orders"), "refuses: NoSuchBackup" },
        { "the RedisBackup is stuck in a longer circle", FromOpenBackup("other", "Stalled"), "refuses: NoSuchBackup" },
        { "the Job runs", WithJob(Closed(isHalf: true), Restore), Waits },
        { "the Job has failed", WithJob(Closed(isHalf: true), Restore, "WrongKey"), "refuses: WrongKey" },
        {
            "the Job failed a while ago",
            WithJob(Closed(isHalf: true), Restore, "WrongKey", minutesAgo: 6),
            $"delete Job {Restore}",
            "refuses: WrongKey"
        },
        { "the recovery waits for its approval", AwaitingApproval(), "refuses: RecoveryNeedsApproval" },
        {
            "the recovery is approved",
            AwaitingApproval().Observed(seen => seen with
            {
                Cluster = seen.Cluster with
                {
                    Metadata = seen.Cluster.Metadata.With(RedisClusterAnnotations.ApproveRecovery.To("yes-1")),
                },
            }),
            $"delete Job {Restore}",
            Waits
        },
        {
            "the field is removed in the middle",
            Closed(isHalf: true).Wants(spec => spec with { RestoreFrom = null }),
            "refuses: HalfRestored"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Fact]
    public void A_cluster_opens_only_for_a_whole_restore_or_for_keys_of_its_own()
    {
        Assert.Equal("Restored", ResultOf(WithJob(Closed(isHalf: false), Restore, "Restored")));
        var empty = WithJob(Closed(isHalf: false), Restore, "StartedEmpty");
        Assert.Equal("StartedEmpty", ResultOf(empty));
        Assert.Null(ResultOf(empty.Observed(seen => seen with
        {
            Cluster = seen.Cluster with { Metadata = seen.Cluster.Metadata with { Generation = 99 } },
        })));
        Assert.Equal("KeysFound", ResultOf(Closed(isHalf: false)));
        Assert.Null(ResultOf(Closed(isHalf: true)));
        Assert.Null(ResultOf(WithJob(Closed(isHalf: false), Restore)));
        Assert.Null(ResultOf(Closed(isHalf: false).Observed(seen => seen with { RestoreMarkers = null })));
        Assert.Null(ResultOf(Closed(isHalf: false).Observed(seen => seen with { Jobs = null })));

        static string? ResultOf(Given given) => RestoreState.Of(given.Build()).Result?.Reason;
    }

    [Theory]
    [InlineData("backups")]
    [InlineData("own")]
    public void A_restore_with_two_claims_prefers_the_node_of_an_archiver_that_mounts_either(string mounted)
    {
        var label = ContentHash.Of(mounted);
        var given = Closed(isHalf: true)
            .Wants(spec => spec with { Backup = new() { Store = new() { Volume = new() { ClaimName = "own" } } } })
            .Observed(seen => seen with { Jobs = seen.Jobs! with { MountedStores = [label] } });

        var job = RestoreCluster.Plan(given.Build(), isSettled: true).Steps.OfType<CreateOnce<V1Job>>().Single();

        var affinity = job.Desired.Spec!.Template!.Spec!.Affinity!.PodAffinity!;
        var preferred = Assert.Single(affinity.PreferredDuringSchedulingIgnoredDuringExecution!);
        Assert.Equal(label, preferred.PodAffinityTerm!.LabelSelector!.MatchLabels![RedisClusterLabels.Store]);
    }

    [Fact]
    public void A_restore_looks_into_the_cluster_s_own_store()
    {
        var staging = Store with { Prefix = "staging" };
        var claim = new BackupStore { Volume = new() { ClaimName = "another" } };
        var bucket = new BackupStore
        {
            S3 = new() { Bucket = "backups", CredentialsSecret = new() { Name = "login" } },
        };

        Assert.Null(RecoveryOf(Store with { Prefix = "/", EncryptionSecret = new() { Name = "new-key" } })!.Store);
        Assert.Equal(staging, RecoveryOf(staging)!.Store);
        Assert.Equal(bucket, RecoveryOf(bucket)!.Store);
        Assert.Contains(ContainerOf(bucket).Env!, one => one.ValueFrom?.SecretKeyRef?.Name == "login");
        Assert.Equal(claim, RecoveryOf(claim)!.Store);
        Assert.Contains(ContainerOf(claim).VolumeMounts!, mount => mount.MountPath == "/undo-store");
        Assert.Null(RecoveryOf(own: null));

        static RecoveryTask? RecoveryOf(BackupStore? own) =>
            JsonSerializer.Deserialize(ContainerOf(own).Env![0].Value!, JobJson.Default.JobTask)!.Recovery;

        static V1Container ContainerOf(BackupStore? own)
        {
            var given = Closed(isHalf: true)
                .Wants(spec => spec with { Backup = own is null ? null : new() { Store = own } });
            var job = RestoreCluster.Plan(given.Build(), isSettled: true).Steps.OfType<CreateOnce<V1Job>>().Single();
            return job.Desired.Spec!.Template!.Spec!.Containers[0];
        }
    }

    [Fact]
    public void A_manifest_for_the_next_disaster_is_no_cause_for_a_warning()
    {
        var running = WantsRestore(Given.Cluster(2));
        Assert.NotNull(BackupConditions.AdviseOnRestore(running.Build()));

        running = running.Wants(
            spec => spec with { RestoreFrom = spec.RestoreFrom! with { StartEmptyIfNoBackup = true } });

        Assert.Null(BackupConditions.AdviseOnRestore(running.Build()));
    }

    [Fact]
    public void A_new_cluster_is_closed_also_where_its_StatefulSets_came_before_its_Secret() => Assert.True(
        RestoreState.Of(WantsRestore(Given.NewServers(2)).Objects(all => all with { Secrets = [] }).Build()).IsLocked);

    [Theory]
    [InlineData(1, false)]
    [InlineData(61, true)]
    public void Slots_wait_an_hour_for_a_backup(int minutesAgo, bool moves)
    {
        var uneven = Given.Cluster(2).Recorded(SlotOperationKind.Rebalancing).Owning(4000, 12384);

        var plan = Rules.Plan(WithJob(uneven, "orders-slotwise-backup", minutesAgo: minutesAgo).Build());

        Assert.Equal(moves, plan.Steps.Any(step => step.MovesSlots));
    }

    [Fact]
    public void A_failover_waits_for_no_backup() => Assert.Single(
        Rules.Plan(WithJob(Given.Cluster(3).Ended("orders-0-0"), "orders-slotwise-backup").Build())
            .Steps.OfType<PromoteReplica>());

    static Given FromOpenBackup(string of, string condition = "Reconciling") => Closed(isHalf: true)
        .Wants(spec => spec with { RestoreFrom = new() { Backup = "nightly" } })
        .Observed(seen => seen with
        {
            Jobs = seen.Jobs! with
            {
                Source = new()
                {
                    Spec = new() { Cluster = of },
                    Status = new() { Conditions = [new() { Type = condition, Status = "True" }] },
                },
            },
        });

    static Given AwaitingApproval() => WithJob(
        Closed(isHalf: true).Wants(spec => spec with { Backup = new() { Store = Store } }),
        Restore,
        "RecoveryNeedsApproval");

    static Given WantsRestore(Given given) =>
        given.Wants(spec => spec with { RestoreFrom = new() { Store = Store, Id = "latest" } });

    /// <summary>Its masters have keys.</summary>
    static Given Closed(bool isHalf) => WantsRestore(Given.Cluster(2)).Observed(seen => seen with
    {
        Jobs = new([], "image"),
        RestoreMarkers = isHalf ? [new("source", 1, 2, 1, 2, 1)] : [],
        Objects = seen.Objects with
        {
            Secrets =
            [
                Credentials.BuildSecret(seen.Cluster, "a", "b", new([new("default", "", AclUser.DisabledRules)], [])),
                JobSecret.Build(seen.Cluster, null, new(6379, null, []), [new(Credentials.RestoreUser, "c")]),
            ],
        },
    });

    /// <summary>Without a reason, the Job runs.</summary>
    static Given WithJob(Given given, string name, string? reason = null, int minutesAgo = 0) => given.Observed(seen =>
    {
        var job = ClusterMetadata.Owned(seen.Cluster, name) with
        {
            Uid = "job",
            CreationTimestamp = Given.Now.AddMinutes(-minutesAgo),
            Annotations = new Dictionary<string, string>
            {
                [JobAnnotations.InputHash.Name] = $"{seen.Cluster.Metadata.Generation} False latest image",
            },
        };
        V1ContainerState state =
            reason is null ? new(Running: new()) : new(Terminated: new(Message: new JobReport(reason, "").ToJson()));
        var pod = new V1Pod
        {
            Metadata = new() { OwnerReferences = [job.OwnerReferences![0] with { Uid = "job" }] },
            Status = new(ContainerStatuses: [new() { Name = JobObjects.Container, State = state }]),
        };
        return seen with { Jobs = new([], "image") { Jobs = [new() { Metadata = job }], Pods = [pod] } };
    });
}
