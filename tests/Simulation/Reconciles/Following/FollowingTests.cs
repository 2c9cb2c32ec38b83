using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Reconciles.Switching;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;
using Slotwise.Tools.Following;

namespace Slotwise.Simulation.Reconciles.Following;

/// <summary>When clients may write, under an operator that dies at every write. The tests play the follower.</summary>
public sealed class FollowingTests
{
    const int Token = ReadOnlyMarker.FirstToken + 7;

    static readonly RedisClusterFollow Source = new() { Address = "old:6379" };

    readonly ClusterCase _world = new();

    public FollowingTests() => _world.CrashAtEveryWrite();

    FollowOrders? Orders =>
        Secret("orders-slotwise-follower")?.Data!.Single(file => file.Key[0] == 'o').Value is { } json
            ? JsonSerializer.Deserialize(json, FollowJson.Default.FollowOrders)
            : null;

    [Fact]
    public void Only_the_record_of_the_switch_over_opens_a_copy_and_no_revert_closes_it()
    {
        _world.Writing = () => Assert.DoesNotContain(_world.Redis.Running, TakesWrites);
        Create(Source);
        Report(FollowPhase.Streaming);
        Await("Following", "Streaming");
        _world.End(_world.Replica(0));
        _world.Change(spec => spec with { Follow = null });
        Await("Stalled", "FollowRemoved");
        Promote(Promotion.CloseSource, readOnly: true);
        Await("Stalled", "StillReadOnly");
        Assert.False(Orders!.Promotes);
        Promote(Promotion.CloseSource);
        Report(FollowPhase.Decided);
        Await("Stalled", "FollowerSilent");
        Assert.True(Orders.Promotes);

        _world.Writing = null;
        Report(FollowPhase.Promoted);
        Await("Following", "Promoted");
        Promote(way: null, readOnly: true);
        Await("ReadOnly", "Requested");
        Promote(way: null);

        AssertRests(takesWrites: true);
        var identity = new FollowerIdentity($"{ClusterCase.Key}", _world.Cluster.Metadata.Uid!);
        Assert.Equal(new() { IsPromoted = true, KeepsClosed = Token, Identity = identity }, Orders);
    }

    [Fact]
    public void A_cache_evicts_as_soon_as_it_is_promoted_and_the_status_tells_of_a_source_that_was_open()
    {
        Create(Source);
        var config = new Dictionary<string, IntOrString> { ["maxmemory-policy"] = "allkeys-lru" };
        _world.Change(spec => spec with { Config = config });
        _world.Run(100);
        Assert.All(_world.Servers, server => Assert.Equal("noeviction", PolicyOf(server)));

        Report(FollowPhase.Promoted);
        Await("Following", "Promoted");
        Assert.All(_world.Servers, server => Assert.Equal("allkeys-lru", PolicyOf(server)));

        Report(FollowPhase.Promoted, foundOpen: "old had restarted");
        _world.Run(60);
        _world.Tell(_world.OwnerOf(FollowKeys.ReportSlot), "DEL", FollowKeys.Report);
        AssertRests(takesWrites: true);
        Assert.Contains("to the source since: old had restarted", _world.Condition("Following").Message);

        static string? PolicyOf(ServerProcess server) => server.Config.Find("maxmemory-policy");
    }

    [Fact]
    public void Force_needs_no_follower_and_says_what_may_be_lost()
    {
        Create(Source);
        Report(FollowPhase.Streaming);

        Promote(Promotion.Force);

        AssertRests(takesWrites: true);
        Assert.Matches("writes after .* may be lost", _world.Condition("Following").Message);
        Assert.Null(Orders!.KeepsClosed);
    }

    [Theory]
    [InlineData(FollowPhase.Streaming, 1, "a restore of the source had not arrived")]
    [InlineData(FollowPhase.Copying, -1, "a mix of old and new keys")]
    public void A_mix_of_keys_is_never_called_all_writes(FollowPhase phase, int restoredAfter, string words)
    {
        Create(Source);

        Report(phase, change: report => report with { SawRestoreAt = report.At.AddSeconds(restoredAfter) });

        Await("Following", "FollowerSilent");
        var state = phase == FollowPhase.Copying ? "may have a mix of keys" : "has all writes until";
        Assert.Contains(state, _world.Condition("Following").Message);
        Promote(Promotion.Force);
        AssertRests(takesWrites: true);
        Assert.Contains(words, _world.Condition("Following").Message);
    }

    [Fact]
    public void A_decided_switchover_holds_changes_and_force_keeps_its_source_closed()
    {
        Create(Source);
        Report(FollowPhase.Decided);
        _world.Change(spec => spec with { Shards = 1 });
        _world.Run(20);
        Assert.Equal(SlotSet.SlotCount / 2, _world.Master(0).View.Slots.Count);

        Promote(Promotion.Force);

        _world.RunUntil(() => Orders!.KeepsClosed == Token);
        Await("Following", "PromotedByForce");
        Assert.Contains("was made read-only", _world.Condition("Following").Message);
    }

    [Fact]
    public void A_copy_is_detached_only_when_it_is_complete_and_no_switchover_can_close_its_source()
    {
        Create(Source);
        Promote(Promotion.Detach);
        _world.RunUntil(() => Orders!.Generation == _world.Cluster.Metadata.Generation, within: 200);
        Func<FollowReport, FollowReport>[] obstacles =
        [
            report => report with { SyncedAt = null },
            report => report with { Phase = FollowPhase.Copying },
            report => report with { Phase = FollowPhase.Closing },
            report => report with { ClosedServers = ["a"] },
            report => report with { Generation = report.Generation - 1 },
            report => report with { Reason = "SourceUnreachable" },
        ];
        foreach (var obstacle in obstacles)
        {
            Report(FollowPhase.Streaming, change: obstacle);
            _world.Run(8);
            Assert.DoesNotContain(_world.Servers, TakesWrites);
            Assert.False(Orders!.Promotes);
        }

        Report(FollowPhase.Streaming, change: report => report with { Hazards = [Hazard.Writers] });

        Await("Following", "Detached");
        AssertRests(takesWrites: true);
        Assert.True(Orders is { IsPromoted: true, KeepsClosed: null, WatchesSource: false, Former: null });
    }

    [Fact]
    public void The_name_of_the_follower_that_closed_a_cluster_outlasts_its_connection_and_the_resource()
    {
        Create(follow: null);
        _world.Replica(1).JobClient = () => $"id=9 addr=10.9.9.9:1 name=slotwise-closer:{Token}:staging/copy:u user=a";
        SetBar(Token);
        Await("ReadOnly", "HandedOver");
        _world.Run(60);
        Assert.Contains(_world.Events, line => line.Contains("ClosedByFollower") && line.Contains("staging/copy"));

        Delete();
        Create(follow: null);

        Await("ReadOnly", "HandedOver");
        Assert.Contains("promotion of staging/copy", _world.Condition("ReadOnly").Message);
    }

    [Fact]
    public void An_empty_cluster_opens_when_the_field_is_removed()
    {
        Create(Source);

        _world.Change(spec => spec with { Follow = null });

        AssertRests(takesWrites: true);
        Assert.Null(Orders);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_cluster_that_was_handed_over_stays_closed_and_has_its_proof_until_it_is_opened(bool isOpened)
    {
        Create(follow: null);
        _world.Fill(20);
        SetBar(ReadOnlyMarker.Tentative);
        _world.Writing = () => Assert.DoesNotContain(_world.Redis.Running, TakesWrites);
        AssertRests(takesWrites: false);
        SetBar(Token);
        AssertRests(takesWrites: false);
        _world.End(_world.Master(0));
        _world.Change(spec => spec with { Shards = 3, ReadOnly = true });
        AssertRests(takesWrites: false);

        _world.Writing = null;
        _world.Change(spec => spec with { ReadOnly = null });
        _world.Annotate(RedisClusterAnnotations.Reopen.Name, isOpened ? $"yes-{Token}" : "true");
        AssertRests(takesWrites: isOpened);
        _world.Change(spec => spec with { ReadOnly = true, Follow = Source });

        _world.RunUntil(() => Orders is not null);
        Assert.Equal(isOpened ? null : Token, Orders!.HandedOver);
        _world.AssertNoKeyLost();
    }

    [Fact]
    public void A_failback_that_is_ordered_before_the_token_arrives_keeps_its_proof()
    {
        Create(follow: null);
        SetBar(ReadOnlyMarker.Tentative);
        _world.Change(spec => spec with { ReadOnly = true, Follow = Source });
        _world.RunUntil(() => Orders is not null);

        SetBar(Token);
        _world.Run(30);

        Assert.Equal(Token, Orders!.HandedOver);
    }

    [Fact]
    public void The_field_alone_does_not_close_a_cluster_with_keys()
    {
        Create(follow: null);
        _world.Fill(20);

        _world.Change(spec => spec with { Follow = Source });

        AssertRests(takesWrites: true);
        Assert.Equal(("NotFollowing", null), (_world.Condition("Stalled").Reason, Orders));
    }

    [Theory]
    [InlineData(false, "HandedOver")]
    [InlineData(true, "Standby")]
    public void A_fence_outlasts_its_resource_and_after_a_handover_also_its_volumes(bool isStandby, string reason)
    {
        Create(isStandby ? Source : null);
        Action close = isStandby ? () => Report(FollowPhase.Streaming) : () => SetBar(Token);
        close();
        _world.Run(60);

        _world.Writing = () => Assert.DoesNotContain(_world.Redis.Running, TakesWrites);
        Delete();
        Create(follow: null);
        AssertRests(takesWrites: false);
        Assert.Equal(reason, _world.Condition("ReadOnly").Reason);

        _world.Writing = null;
        Delete();
        _world.Caches.Claims.List().ToList().ForEach(one => _world.Delete<V1PersistentVolumeClaim>(one.Metadata.Name!));
        Create(follow: null);
        AssertRests(takesWrites: isStandby);
    }

    [Fact]
    public void A_cluster_that_was_opened_again_stays_open_when_it_is_made_again()
    {
        Create(follow: null);
        SetBar(Token);
        AssertRests(takesWrites: false);
        _world.Annotate(RedisClusterAnnotations.Reopen.Name, $"yes-{Token}");
        AssertRests(takesWrites: true);

        Delete();
        Assert.Empty(_world.Caches.ConfigMaps.List());
        Create(follow: null);

        AssertRests(takesWrites: true);
    }

    [Fact]
    public void The_annotation_that_has_reopened_a_cluster_also_lifts_the_bar_for_a_recreated_one()
    {
        Create(follow: null);
        _world.Annotate(RedisClusterAnnotations.Reopen.Name, $"yes-{Token}");

        SetBar(Token + 1);

        AssertRests(takesWrites: true);
    }

    [Theory]
    [InlineData(FollowPhase.Promoted, "had come too far", Promotion.CloseSource)]
    [InlineData(FollowPhase.Streaming, "is not promoted, and goes on following", null)]
    [InlineData(FollowPhase.Closing, "unknown whether orders will be promoted, as a switchover has begun", null)]
    [InlineData(null, "unknown whether orders will be promoted, as the follower has not confirmed", null)]
    public void An_interrupted_promote_says_what_has_happened(FollowPhase? outcome, string words, Promotion? left)
    {
        Create(Source);
        Report(FollowPhase.Streaming);
        Await("Promotable", "NoFindings");
        var process = new Process(_world.Simulator, "terminal");
        var api = _world.Kubernetes.Api.Connect(process, "user");
        using var interrupt = new CancellationTokenSource();
        using var said = new StringWriter();
        var command = new PromoteRun(api, _world.Cluster, said, process.Time);
        Task? running = null;
        process.Start(() => Task.WhenAny([running = command.RunAsync(Promotion.CloseSource, [], interrupt.Token)]));
        _world.RunUntil(() => Orders!.Promotes);

        process.Post(_ => interrupt.Cancel(), null);
        _world.RunUntil(() => !Orders!.Promotes);
        if (outcome is { } phase)
        {
            Report(phase);
        }

        _world.RunUntil(() => running!.IsCompleted);
        Assert.Contains(words, $"{said}");
        Assert.Equal((left is not null, left), (running!.IsCompletedSuccessfully, _world.Cluster.Spec.Follow!.Promote));
    }

    [Fact]
    public void A_promote_right_after_a_change_waits_for_the_operator_and_without_one_changes_nothing()
    {
        Create(Source);
        Report(FollowPhase.Streaming);
        Await("Promotable", "NoFindings");
        _world.Change(spec => spec with { ReadOnly = true });

        using var unanswered = new SimulatedCommand(_world, Promotion.Force, []);
        _world.WaitUntil(() => unanswered.HasEnded, within: 70);
        Assert.Contains("no operator has seen the last change", unanswered.Said);
        Assert.Equal((null, true), (_world.Cluster.Spec.Follow!.Promote, _world.Cluster.Spec.ReadOnly));

        using var answered = new SimulatedCommand(_world, Promotion.Force, []);
        _world.RunUntil(() => answered.HasEnded, within: 200);
        Assert.True(answered.SaysPromoted, answered.Said);
        AssertRests(takesWrites: true);
    }

    [Theory]
    [InlineData(SourceWrites.None, "every write has arrived")]
    [InlineData(SourceWrites.Seen, "still took writes.*may be lost")]
    [InlineData(SourceWrites.Unknown, "unknown whether.*may be lost")]
    [InlineData(SourceWrites.NoneChosen, "every write has arrived, as no chosen key changed")]
    [InlineData(SourceWrites.SameReadings, "UTC: the chosen keys were the same")]
    [InlineData(SourceWrites.LikeExpiry, "by expiry.*may be lost")]
    public void A_promotion_from_an_open_source_claims_only_what_was_seen(SourceWrites writes, string words)
    {
        Create(Source);

        Report(FollowPhase.Promoted, change: report => report with { Token = null, LastWrites = writes });

        Await("Following", "Promoted");
        Assert.Matches(words, _world.Condition("Following").Message);
    }

    [Fact]
    public void A_promotion_names_a_source_that_would_restart_open()
    {
        Create(Source);

        Report(FollowPhase.Promoted, change: report =>
            report with { UnsavedConfigWarning = "old would take writes again" });

        Await("Following", "Promoted");
        Assert.Matches("left to do.*old would take writes again", _world.Condition("Following").Message);
    }

    [Fact]
    public void A_choice_holds_back_only_the_closing_of_the_source()
    {
        var chosen = Source with { Database = 1, Keys = ["cart:*"] };
        Create(chosen);
        Report(FollowPhase.Streaming);

        Order(way: null, "NoFindings");
        Assert.Matches("7 keys stay behind.*--writers-stopped", _world.Condition("Promotable").Message);
        Order(Promotion.CloseSource, "FindingsOpen");
        Assert.Contains("--accept shared-source-", _world.Condition("Following").Message);
        Order(Promotion.WritersStopped, "NoFindings");

        void Order(Promotion? way, string reason)
        {
            _world.Change(spec => spec with { Follow = chosen with { Promote = way } });
            _world.RunUntil(() => Orders!.Generation == _world.Cluster.Metadata.Generation, within: 200);
            Report(FollowPhase.Streaming, change: report => report with { IsShared = true, ExcludedKeys = 7 });
            Await("Promotable", reason);
        }
    }

    static bool TakesWrites(ServerProcess server) =>
        server.Users!.Has(AclUser.Default, "", AclUser.AllRules) && server.Config.MinReplicasToWrite == 0;

    V1Secret? Secret(string name) => _world.Caches.Secrets.Get(ClusterCase.Key with { Name = name });

    void Create(RedisClusterFollow? follow)
    {
        _world.Create(ClusterCase.NewCluster(2, 1, spec => ClusterCase.WithVolumes(spec) with { Follow = follow }));
        _world.RunUntil(() => Orders is not null || _world.Condition("Ready").Status == "True", within: 200);
        _world.Run(20);
    }

    void Delete()
    {
        _world.Delete<RedisCluster>(ClusterCase.Key.Name);
        _world.WaitUntil(() => _world.Caches.Pods.List().Count == 0, within: 200);
    }

    void Promote(Promotion? way, bool? readOnly = null) =>
        _world.Change(spec => spec with { Follow = Source with { Promote = way }, ReadOnly = readOnly });

    void Await(string type, string reason) => _world.RunUntil(() => _world.Condition(type).Reason == reason, 200);

    void SetBar(int value) =>
        _world.Servers.ToList()
            .ForEach(server => _world.Tell(server, "CONFIG", "SET", ReadOnlyMarker.Directive, value));

    void Report(FollowPhase phase, string? foundOpen = null, Func<FollowReport, FollowReport>? change = null)
    {
        var now = _world.Simulator.Time.GetUtcNow();
        var report = new FollowReport(WriteRecord.Read(Secret("orders-credentials"))!.Run!)
        {
            At = now,
            SyncedAt = now,
            Phase = phase,
            Generation = Orders!.Generation,
            WritableSourceWarning = foundOpen,
            Source = Source.Address,
            Token = phase >= FollowPhase.Decided ? Token : null,
        };
        report = change?.Invoke(report) ?? report;
        _world.OwnerOf(FollowKeys.ReportSlot).Data.Write(new(WriteKind.Set, FollowKeys.Report, new(report.ToJson())));
    }

    void AssertRests(bool takesWrites)
    {
        _world.Run(120);
        var writes = _world.Writes;
        _world.Run(20);
        Assert.Equal((writes, "True"), (_world.Writes, _world.Condition("Ready").Status));
        Assert.All(_world.Servers, server => Assert.Equal(takesWrites, TakesWrites(server)));
    }
}
