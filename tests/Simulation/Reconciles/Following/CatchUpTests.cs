using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Reconciles.Following;

/// <summary>A standby whose source was restored. The tests play the follower, and the operator dies often.</summary>
public sealed class CatchUpTests
{
    static readonly RedisClusterFollow Source = new() { Address = "old:6379" };

    readonly ClusterCase _world = new() { LongestPause = 1 };
    DateTimeOffset? _request;
    CatchUp? _stored;
    bool _isHalf;

    public CatchUpTests()
    {
        Create();
        _world.RunUntil(() => Orders is not null, within: 200);
        _world.Run(20);
        _world.Writing = Watch;
    }

    WriteRecord? Record => WriteRecord.Read(Secret("orders-credentials"));

    FollowOrders? Orders =>
        Secret("orders-slotwise-follower")?.Data!.Single(file => file.Key[0] == 'o').Value is { } json
            ? JsonSerializer.Deserialize(json, FollowJson.Default.FollowOrders)
            : null;

    [Fact]
    public void No_client_reads_from_the_order_until_the_restore_has_arrived()
    {
        StopHalfway();
        Assert.All(
            _world.Servers, server => Assert.Contains(PartialRestoreMarker.TraceLibrary, server.View.Keys.Functions));
        Assert.Equal("Restoring", _world.Condition("Ready").Reason);
        _world.End(_world.Master(0));
        _world.Run(40);

        Report(isWhole: true);

        AssertReadable(takesWrites: false);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_standby_that_is_recreated_or_falls_back_to_an_old_file_stays_closed()
    {
        StopHalfway();
        _world.Delete<RedisCluster>("orders");
        _world.WaitUntil(() => _world.Caches.Pods.List().Count == 0, within: 200);
        Create();
        _world.RunUntil(() => Orders?.ReadsBlockedFor == _request, within: 200);
        _world.Run(20);
        Report(isWhole: true);
        AssertReadable(takesWrites: false);

        InPlacePlay.Mark(_world.Master(1), isHalf: true);
        _world.RunUntil(() => !_world.Servers.Any(server => server.Users!.LetClientsRead));
        Report(isWhole: true);
        AssertReadable(takesWrites: false);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void Force_serves_half_a_restore_only_when_the_user_accepts_it()
    {
        StopHalfway();

        // A follower whose report was rolled back asks anew.
        Report(isWhole: false);
        _world.RunUntil(() => Record!.CatchUp!.Since == _request);
        Force();
        _world.RunUntil(() => _world.Condition("Following").Reason == "HalfRestored");
        var word = _world.Condition("Following").Message!.Split('=')[^1];
        _world.Run(10);
        Assert.Equal("HalfRestored", _world.Condition("Stalled").Reason);

        _request = null;
        _isHalf = false;
        _world.Annotate("slotwise.dev/accept-half-restore", word);

        AssertReadable(takesWrites: true);
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(CatchUpStage.Preparing)]
    [InlineData(CatchUpStage.Closing)]
    public void Force_before_the_order_serves_the_keys_from_before(CatchUpStage stage)
    {
        Report(isWhole: false);
        _world.RunUntil(() => Record!.CatchUp?.Stage == stage, within: 300);
        Assert.True(stage == CatchUpStage.Closing || _world.Servers.All(server => server.Users!.LetClientsRead));

        Force();

        _world.RunUntil(() => _world.Condition("Following").Reason == "PromotedByForce");
        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetClientsWrite));
        AssertReadable(takesWrites: true);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_typo_in_the_spec_keeps_no_reader_out()
    {
        StopHalfway();
        var typo = new RedisClusterAuth { Enabled = true, PasswordSecret = new() { Name = "orders-credentials" } };
        _world.Change(spec => spec with { Auth = typo });
        _world.Run(10);

        Report(isWhole: true);

        AssertReadable(takesWrites: false);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_standby_that_lacks_room_can_grow_meanwhile()
    {
        StopHalfway();

        _world.Change(spec => spec with { Shards = 3 });

        _world.RunUntil(() => _world.Servers.All(server => server.View.Slots.Count <= 5462), within: 300);
        Report(isWhole: true);
        AssertReadable(takesWrites: false);
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData(CatchUpStage.Preparing)]
    [InlineData(CatchUpStage.Closing)]
    public void A_source_that_is_lost_before_the_order_leaves_the_keys_from_before_readable(CatchUpStage stage)
    {
        Report(isWhole: false);
        _world.RunUntil(() => Record!.CatchUp?.Stage == stage, within: 300);

        Report(isWhole: false, hasSource: false);
        _world.Run(60);

        AssertReadable(takesWrites: false);
        Force();
        _world.RunUntil(() => _world.Condition("Following").Reason == "PromotedByForce");
    }

    V1Secret? Secret(string name) => _world.Caches.Secrets.Get(ClusterCase.Key with { Name = name });

    void Create() =>
        _world.Create(ClusterCase.NewCluster(2, 1, spec => ClusterCase.WithVolumes(spec) with { Follow = Source }));

    void Force() => _world.Change(spec => spec with { Follow = Source with { Promote = Promotion.Force } });

    void Watch()
    {
        _isHalf |= _request is not null && Orders?.ReadsBlockedFor == _request;
        Assert.False(_isHalf && _world.Redis.Running.Any(server => server.Users!.LetClientsRead));
        if (Record?.CatchUp != _stored)
        {
            _stored = Record?.CatchUp;
            _world.CrashAtEveryWrite();
        }
    }

    void StopHalfway()
    {
        Report(isWhole: false);
        _world.RunUntil(() => Orders!.ReadsBlockedFor == _request, within: 300);
        Watch();
        _world.Run(5);
    }

    void Report(bool isWhole, bool hasSource = true)
    {
        var now = _world.Simulator.Time.GetUtcNow();
        _request = isWhole ? null : now;
        _isHalf &= !isWhole;
        var report = new FollowReport(Record!.Run!)
        {
            // It stays fresh, as if the follower went on reporting.
            At = isWhole ? now : now.AddHours(1),
            Phase = FollowPhase.Streaming,
            Source = Source.Address,
            SyncedAt = isWhole ? now : now.AddMinutes(-1),
            SawRestoreAt = now,
            CatchesUpSince = _request,
            CanCatchUp = !isWhole && hasSource,
        };
        _world.OwnerOf(FollowKeys.ReportSlot).Data.Write(new(WriteKind.Set, FollowKeys.Report, new(report.ToJson())));
    }

    void AssertReadable(bool takesWrites)
    {
        _world.RunUntil(() => _world.Servers.All(server => server.Users!.LetClientsRead), within: 100);
        _world.Run(5);
        Assert.False(Record!.DeniesReads);
        Assert.DoesNotContain(_world.Servers, InPlacePlay.IsMarked);
        Assert.All(_world.Servers, server => Assert.Equal(takesWrites, server.Users!.LetClientsWrite));
    }
}
