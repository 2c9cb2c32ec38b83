using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Reconciles.Backups;

/// <summary>RedisRestores under an operator that dies before and after every write of every stage.</summary>
public sealed class InPlaceJobTests
{
    static readonly RedisClusterBackup ToClaim = new() { Store = new() { Volume = new() { ClaimName = "backups" } } };
    static readonly RedisRestoreSpec Missing = new() { Cluster = "orders", From = new() { Id = "latest" } };
    static readonly RedisRestoreSpec Exact = Missing with { Mode = RestoreMode.Exact };

    readonly ClusterCase _world = new() { LongestPause = 1 };
    readonly JobModel _jobs;
    string? _record;

    public InPlaceJobTests()
    {
        _jobs = new JobModel(_world, hasRestores: true);
        _world.Form(NewCluster());
        _world.Writing = Watch;
    }

    V1Secret? Secret => _world.Caches.Secrets.Get(ClusterCase.Key with { Name = "orders-credentials" });

    bool IsHalf => _world.Servers.Any(server => !server.View.Slots.IsEmpty && InPlacePlay.IsMarked(server));

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(RestoreMode.Exact)]
    [InlineData(RestoreMode.Missing)]
    public void A_restore_restarts_nothing_and_its_approval_works_once(RestoreMode mode)
    {
        var servers = _world.Servers;
        var approval = Start("first", Missing with { Mode = mode });
        var status = Await("first", "Completed");

        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetClientsWrite));
        AssertOpen(finished: 1);
        Assert.Equal(servers, _world.Servers);
        Assert.True(RestoredKeys.AreRestored(_world.OwnerOf(RestoredKeys.Slot), mode == RestoreMode.Exact));
        Assert.Equal(mode == RestoreMode.Exact ? 1 : 0, _jobs.AfterRestores.Count);
        Assert.Equal(mode == RestoreMode.Exact ? "before-first" : null, status.UndoBackup);
        Assert.Equal(
            mode == RestoreMode.Exact,
            _world.Commands.Exists(seen => seen.Command.ArgumentText(2) == AclUser.Default));

        _world.Delete<RedisRestore>("first");
        Apply("first", Missing with { Mode = mode });
        Approve("first", approval);
        _jobs.Course = JobCourse.NeverStarts;
        Assert.StartsWith("already done", Await("first", "Completed").Conditions[0].Message);
        AssertOpen(finished: 1);

        _jobs.Course = JobCourse.EndsWell;
        Apply("copy", Missing with { Mode = mode });
        Approve("copy", approval);
        Await("copy", "AwaitingApproval");
        _world.Run(10);
        Apply("urgent", Missing);
        Await("copy", "NotApproved");
        Await("urgent", "AwaitingApproval");
        _world.ClockError = TimeSpan.FromMinutes(61);
        Await("urgent", "NotApproved");
        AssertOpen(finished: 1);
    }

    [Fact]
    public void Exact_completes_with_one_backup_of_its_result_that_deletes_no_other()
    {
        _world.Change(spec => spec with { Backup = ToClaim with { Keep = new() { Last = 1 } } });
        Start("first", Exact with { Keys = ["cart:*"] });
        _world.RunUntil(() => WriteRecord.Read(Secret)!.Restore!.Stage == RestoreStage.Ended, within: 300);
        _jobs.Course = JobCourse.NeverEnds;
        _world.Run(15);
        Assert.StartsWith("clients have access again", Await("first", "Running").Conditions[0].Message);
        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetClientsWrite));

        _jobs.Course = JobCourse.EndsWell;
        Await("first", "Completed");

        Assert.True(Assert.Single(_jobs.AfterRestores) is { Keep: null, IsPinned: false });
        AssertOpen(finished: 1);
        _world.Delete<RedisBackup>(Assert.Single(_world.Kubernetes.Store.List<RedisBackup>()).Metadata.Name!);
        AssertOpen(finished: 1);
        Assert.Empty(_world.Kubernetes.Store.List<RedisBackup>());
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_failed_backup_of_the_result_is_reported_and_repeated_without_the_RedisRestore()
    {
        Start("first", Exact);
        _world.RunUntil(() => WriteRecord.Read(Secret)!.Restore!.Stage == RestoreStage.Ended, within: 300);
        _jobs.Course = JobCourse.EndsBadly;
        Assert.Matches("^no backup has .*the store refuses", Await("first", "Completed").Conditions[0].Message);

        _jobs.Course = JobCourse.EndsWell;
        _world.Delete<RedisRestore>("first");
        _world.Run(15);
        Assert.Empty(_jobs.AfterRestores);
        _world.Wait(BackupAfterRestore.AttemptTime.TotalSeconds);
        _world.RunUntil(() => WriteRecord.Read(Secret)!.UnsavedRestore is null, within: 300);

        Assert.Single(_jobs.AfterRestores);
        AssertOpen(finished: 1);
    }

    [Fact]
    public void Half_a_restore_holds_all_else_back_and_outlasts_a_master_and_its_Job()
    {
        StopHalfway(Exact);
        Apply("second", Missing);
        _world.Create(new RedisBackup { Metadata = Named("nightly"), Spec = new() { Cluster = "orders" } });
        _world.Change(spec => spec with { Shards = 1 });
        Await("second", "AnotherRestore");
        _world.Run(15);
        Assert.Single(_world.Kubernetes.Store.List<V1Job>());
        Assert.Equal(SlotSet.SlotCount / 2, _world.Master(0).View.Slots.Count);
        _world.Change(spec => spec with { Shards = 2 });

        _world.End(_world.Master(0));
        _world.Delete<V1Job>("orders-slotwise-inplace", "Background");
        _jobs.Course = JobCourse.EndsWell;
        Await("first", "Completed");
        _world.RunUntil(() => _jobs.Finished == 2);
        AssertOpen(finished: 2);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void The_guard_outlasts_both_resources_until_the_pinned_backup_is_restored()
    {
        StopHalfway(Exact with { Keys = ["cart:*"] });
        _world.Delete<RedisRestore>("first");
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "HalfRestored");
        _world.Delete<RedisCluster>("orders");
        _world.WaitUntil(() => _world.Caches.Pods.List().Count == 0, within: 200);
        _world.Create(NewCluster());
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "HalfRestored", within: 200);
        Assert.Contains(
            "run slotwise restore orders -n default --id before-first --keys 'cart:*' --mode Exact.",
            _world.Condition("Stalled").Message);

        Apply("other", Exact with { Slots = "1" });
        Await("other", "HalfRestored");
        _jobs.Course = JobCourse.EndsWell;
        Start("back", Exact with { Keys = ["cart:*"], From = new() { Id = "before-first" } });

        Assert.Equal("before-first", Await("back", "Completed").UndoBackup);
        AssertOpen(finished: 1);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_restore_that_cannot_finish_is_accepted_once()
    {
        StopHalfway(Exact);
        _jobs.Course = JobCourse.EndsBadly;
        var message = Await("first", "HalfRestored").Conditions[0].Message!;
        Assert.Contains("the store refuses", message);

        _world.Annotate("slotwise.dev/accept-half-restore", message.Split('=')[^1]);
        Await("first", "Cancelled");
        AssertOpen(finished: 0);
        Assert.Empty(_world.Kubernetes.Store.List<RedisBackup>());

        // As if a shard had come back from a dump of that time.
        _world.Writing = null;
        InPlacePlay.Mark(_world.Master(1), isHalf: true);
        _world.Run(15);
        Assert.DoesNotContain(_world.Servers, server => server.Users!.LetClientsRead);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_second_pod_that_begins_again_at_the_end_keeps_the_cluster_closed()
    {
        Start("first", Exact);
        _world.RunUntil(() => _jobs.Finished == 1, within: 300);
        InPlacePlay.Mark(_world.Master(1), isHalf: true);

        Await("first", "Completed");
        AssertOpen(finished: 2);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_failure_before_the_first_change_opens_the_cluster_again()
    {
        _jobs.Course = JobCourse.EndsBadly;
        _jobs.TurningPoint = RestoreStage.BackingUp;
        Start("failed", Exact);
        Assert.EndsWith("It has changed no key", Await("failed", "StoreRefused").Conditions[0].Message);
        AssertOpen(finished: 0);

        Start("silent", Exact);
        _world.RunUntil(() => WriteRecord.Read(Secret)!.IsReadOnly);
        _world.Hide(_world.Replica(0));
        _world.Run(15);
        _world.ClockError = TimeSpan.FromMinutes(6);
        Assert.Contains("does not answer", Await("silent", "TimedOut").Conditions[0].Message);
        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetClientsWrite));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_cluster_that_is_read_only_stays_so_and_a_standby_is_refused()
    {
        _world.Change(spec => spec with { ReadOnly = true });
        _world.Settle();
        StopHalfway(Exact);
        _world.End(_world.Replica(0));
        _world.Run(15);
        _jobs.Course = JobCourse.EndsWell;
        Await("first", "Completed");
        Assert.All(_world.Servers, one => Assert.True(one.Users is { LetClientsRead: true, LetClientsWrite: false }));

        _world.Change(spec => spec with { Follow = new() { Address = "old:6379" } });
        _world.RunUntil(() => WriteRecord.Read(Secret)!.Stage == FollowStage.Following);
        Apply("second", Missing);
        Await("second", "ClusterFollows");
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Bad_input_names_its_field_and_a_dry_run_only_counts()
    {
        _world.Change(spec => spec with { Backup = null });
        var named = Missing with { From = new() { Store = ToClaim.Store, Id = "latest" } };
        (RedisRestoreSpec Spec, string Start)[] cases =
        [
            (Missing, "spec.from.store:"),
            (named with { Mode = RestoreMode.Exact }, "spec.mode: Exact"),
            (named with { Slots = "5-16384" }, "spec.slots: 5-16384"),
            (named with { Slots = "," }, "spec.slots: ,"),
            (named with { Slots = "1", Keys = ["a"] }, "spec.slots: 1"),
            (named with { Keys = [] }, "spec.keys: []"),
            (named with { Keys = [""] }, "spec.keys[0]"),
            (named with { From = named.From with { Backup = "b" } }, "spec.from: backup, store, id"),
            (named with { From = named.From with { Id = "before-loss" } }, "spec.from.id: before-loss"),
            (named with { From = new() { Backup = "b" } }, "spec.from.backup: RedisBackup b does not exist"),
        ];
        foreach (var (index, (spec, start)) in cases.Index())
        {
            Apply($"bad-{index}", spec);
            Assert.StartsWith(start, Await($"bad-{index}", "Failed").Conditions[0].Message);
        }

        Assert.False(_jobs.HasBegun);
        Apply("dry", named with { Mode = RestoreMode.Exact, DryRun = true });
        Assert.True(Await("dry", "Completed") is { Added: 1, Changed: 2, Deleted: 3, UndoBackup: null });
        AssertOpen(finished: 0);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_server_that_restarts_from_the_prepared_file_is_opened_when_the_restore_is_withdrawn()
    {
        Start("first", Exact);
        _world.RunUntil(() => WriteRecord.Read(Secret)!.StartsUnreadable);
        _world.Wait(100);
        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetClientsWrite));
        _world.End(_world.Replica(0));
        _world.WaitUntil(() => _world.Servers.Any(server => !server.Users!.LetClientsRead));

        _world.Delete<RedisRestore>("first");
        _world.Run(5);
        AssertOpen(finished: 0);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Missing_asks_only_where_it_may_be_a_repetition()
    {
        var cluster = _world.Caches.Clusters.Get(ClusterCase.Key)!;
        var lineage = RestoreSourceId.LineageOf(JobSecret.IdentityOf(cluster, live: null));
        _jobs.Source = $"orders-{lineage}{cluster.Metadata.CreationTimestamp!.Value.ToUnixTimeSeconds():x8}";
        Apply("own", Missing);
        Await("own", "Completed");
        Apply("exact", Exact);
        Await("exact", "AwaitingApproval");

        var full = WriteRecord.Read(Secret)! with
        {
            CompletedRestores = new(string.Join(' ', new int[CompletedRestores.Capacity])),
        };
        var text = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(full.ToJson()));
        _world.Patch<V1Secret>("orders-credentials", $$"""{"data": {"writes": "{{text}}"} }""");
        Apply("forgotten", Missing);
        Assert.Contains("remembers only", Await("forgotten", "AwaitingApproval").Conditions[0].Message);

        _jobs.Source = $"orders-{lineage}00000001";
        Apply("earlier", Missing);
        Assert.Contains("has not made the source", Await("earlier", "AwaitingApproval").Conditions[0].Message);
        Assert.Equal(1, _jobs.Finished);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void One_that_waits_for_its_approval_holds_nothing_back_and_checks_again()
    {
        _world.Change(spec => spec with { Backup = ToClaim with { Keep = new() { Last = 1 } } });
        Apply("first", Exact);
        var approval = Await("first", "AwaitingApproval").Approval!;
        _world.Change(spec => spec with { ReplicasPerShard = 0 });
        _world.RunUntil(() => _world.Servers.Count == 2, within: 200);
        _world.Create(new RedisBackup { Metadata = Named("nightly"), Spec = new() { Cluster = "orders" } });
        _world.RunUntil(() => _jobs.Finished == 1);
        Assert.NotNull(_jobs.LastTask!.Keep);
        AssertOpen(finished: 1);

        Approve("first", approval);
        Await("first", "Checking");
        Await("first", "Completed");
        AssertOpen(finished: 2);
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(RestoreStage.BackingUp, "Failed", 0)]
    [InlineData(RestoreStage.Writing, "Completed", 1)]
    public void A_typo_in_the_cluster_keeps_no_client_out(RestoreStage stage, string end, int finished)
    {
        Start("first", Exact);
        _world.RunUntil(() => WriteRecord.Read(Secret)!.Restore!.Stage == stage, within: 300);
        var typo = new RedisClusterAuth { Enabled = true, PasswordSecret = new() { Name = "orders-credentials" } };
        _world.Change(spec => spec with { Auth = typo });

        Await("first", end);
        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetClientsWrite));
        Assert.Equal(ClientUsers.Unrestricted.Users, ClientUsers.Read(Secret)!.Users);
        _world.Run(5);
        var writes = _world.Writes;
        _world.Run(5);
        Assert.Equal(writes, _world.Writes);
        Assert.Equal("InvalidSpec", _world.Condition("Stalled").Reason);
        _world.Change(spec => spec with { Auth = null });
        AssertOpen(finished);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_paused_cluster_says_that_clients_stay_refused()
    {
        StopHalfway(Exact);
        _world.Change(spec => spec with { Paused = true });
        _jobs.Course = JobCourse.EndsWell;

        Assert.Contains("clients stay refused", Await("first", "Paused").Conditions[0].Message);
        Assert.Equal("Paused", _world.Condition("Ready").Reason);
        _world.Change(spec => spec with { Paused = false });
        Await("first", "Completed");
        AssertOpen(finished: 1);
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(RestoreMode.Exact)]
    [InlineData(RestoreMode.Missing)]
    public void A_former_primary_stays_closed_and_loses_its_proof_of_unchanged_keys(RestoreMode mode)
    {
        foreach (var server in _world.Servers)
        {
            _world.Tell(server, "CONFIG", "SET", ReadOnlyMarker.Directive, ReadOnlyMarker.FirstToken);
        }

        _world.RunUntil(() => WriteRecord.Read(Secret) is { IsHandedOver: true, IsUnchanged: true });
        _world.Settle();
        _world.Writing += () => Assert.DoesNotContain(_world.Servers, server => server.Users!.LetClientsWrite);
        Start("first", Missing with { Mode = mode });
        Await("first", "Completed");

        Assert.True(WriteRecord.Read(Secret) is { IsHandedOver: true, IsUnchanged: false });
        Assert.All(_world.Servers, one => Assert.True(one.Users is { LetClientsRead: true, LetClientsWrite: false }));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Exact_removes_no_password_that_was_set_by_hand()
    {
        _world.Tell(_world.Master(0), "ACL", "SETUSER", AclUser.Default, "resetpass", ClientUsers.Hash("secret"));
        Start("first", Exact);
        _world.Run(15);

        Assert.Contains("put it into spec.auth", Await("first", "Running").Conditions[0].Message);
        Assert.False(_world.Master(0).Users!.LetsIn(AclUser.Default, "wrong"));
    }

    static RedisCluster NewCluster() =>
        ClusterCase.NewCluster(2, 1, spec => ClusterCase.WithVolumes(spec) with { Backup = ToClaim });

    static V1ObjectMeta Named(string name) => new() { Name = name, NamespaceProperty = ClusterCase.Key.Namespace };

    void Watch()
    {
        var mayDelete = _world.Servers.Any(server => server.Users!.HasRule(RestoreGrant.User, "+function|delete"));
        var isMixed = _world.Servers.Any(RestoredKeys.AreMixed)
            && !RedisClusterAnnotations.AcceptHalfRestore.IsOn(_world.Caches.Clusters.Get(ClusterCase.Key));
        Assert.False((IsHalf || mayDelete || isMixed) && _world.Servers.Any(server => server.Users!.LetClientsRead));
        if (WriteRecord.Read(Secret)?.ToJson() is var record && record != _record)
        {
            _record = record;
            _world.CrashAtEveryWrite();
        }
    }

    void Apply(string name, RedisRestoreSpec spec) =>
        _world.Create(new RedisRestore { Metadata = Named(name), Spec = spec });

    void Approve(string name, string word) => _world.Patch<RedisRestore>(
        name, $$"""{"metadata": {"annotations": {"slotwise.dev/approve-restore": "{{word}}"} } }""");

    string Start(string name, RedisRestoreSpec spec)
    {
        Apply(name, spec);
        var approval = Await(name, "AwaitingApproval").Approval!;
        Approve(name, approval);
        return approval;
    }

    void StopHalfway(RedisRestoreSpec spec)
    {
        _jobs.Course = JobCourse.NeverEnds;
        Start("first", spec);
        _world.RunUntil(() => IsHalf, within: 300);
        _world.Run(3);
    }

    RedisRestoreStatus Await(string name, string word)
    {
        _world.RunUntil(() => Status() is { } now && (now.State == word || now.Conditions[0].Reason == word), 300);
        return Status()!;

        RedisRestoreStatus? Status() =>
            _world.Kubernetes.Store.Find<RedisRestore>(ClusterCase.Key with { Name = name })!.Status;
    }

    void AssertOpen(int finished)
    {
        _world.Settle(within: 300);
        _world.Run(5);
        var writes = _world.Writes;
        _world.Run(5);

        Assert.Equal((finished, writes, false), (_jobs.Finished, _world.Writes, IsHalf));
        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetClientsWrite));
        Assert.DoesNotContain(_world.Servers, server => server.Users!.IsOn(RestoreGrant.User));
        Assert.DoesNotContain(_world.Caches.Claims.List(), InheritedReadOnly.Annotation.IsOn);
        Assert.Empty(_world.Kubernetes.Store.List<V1Job>());
    }
}
